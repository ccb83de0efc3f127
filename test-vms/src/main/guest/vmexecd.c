/*
 * vmexecd: runs programs in a test guest for braid.vm.exec.GuestLauncher.
 *
 *   vmexecd [TERMINAL]
 *
 * It serves that terminal, or else the virtio-serial port named braid.exec. It needs no file and no
 * helper process, so a test may fill the disk, empty /tmp or kill its shells. Its name lacks "braid"
 * and "server", which tests give to pkill.
 *
 * Both directions carry frames: BEGIN, a type of one byte, an epoch, a command's number, data, END.
 * Numbers have four bytes, big-endian. Inside a frame the four special bytes are sent as ESCAPE and
 * the byte xor 0x20, so a reader finds the next frame after one that a reboot has cut off.
 * The launcher may send SYNC anywhere, which is answered by a PONG with the number -1.
 * The epoch is random for each start of this program. A request with another epoch was meant for an
 * earlier boot, and is ignored. braid.vm.exec.CommandFrame describes the types.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

enum { BEGIN = 0xc1, END = 0xc0, SYNC = 0xc2, ESCAPE = 0xdb };
enum { PING, START, INPUT, OUTPUT_TAKEN, SIGNAL, CANCEL, PONG, OUTPUT, ERRORS, INPUT_TAKEN, EXIT, REFUSED };

#define HEADER 9
#define CHUNK 32768
#define WINDOW (4 * CHUNK) /* bytes of a command in one direction that the receiver has not taken */
#define REQUEST_MAX (HEADER + (1 << 20))
#define COMMANDS_MAX 1024
#define GRACE_MS 2000 /* between SIGTERM and SIGKILL */

struct command {
  uint32_t id;
  pid_t pid;   /* also its session; 0 in a free entry */
  int pipe[3]; /* our ends of its standard streams; -1 once closed */
  int status;  /* -1 while it runs */
  bool input_ends, cancelled, reported;
  int64_t kill_at; /* when a cancelled command gets SIGKILL; otherwise 0 */
  size_t output_in_flight, input_length;
  uint8_t *input;
};

static struct command commands[COMMANDS_MAX];
static struct command *commands_end = commands; /* after the last entry that was ever used */
static int port;
static uint32_t epoch;
static struct rlimit usual_files;

#define EACH_COMMAND(c) for (struct command *c = commands; c < commands_end; c++) if (c->pid)

static int64_t now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static ssize_t read_file(const char *path, char *to, size_t size) {
  int fd = open(path, O_RDONLY | O_CLOEXEC);
  ssize_t length = fd < 0 ? -1 : read(fd, to, size - 1);
  if (fd >= 0) close(fd);
  to[length < 0 ? 0 : length] = 0;
  return length;
}

static void set_oom_score(const char *score) {
  int fd = open("/proc/self/oom_score_adj", O_WRONLY);
  if (fd >= 0 && write(fd, score, strlen(score)) < 0) perror("vmexecd: oom_score_adj");
  if (fd >= 0) close(fd);
}

static uint32_t number_at(const uint8_t *bytes) {
  uint32_t number;
  memcpy(&number, bytes, sizeof number);
  return ntohl(number);
}

static uint8_t *escape(uint8_t *to, const void *data, size_t length) {
  for (const uint8_t *from = data; length--; from++) {
    bool special = *from == BEGIN || *from == END || *from == SYNC || *from == ESCAPE;
    if (special) *to++ = ESCAPE;
    *to++ = special ? *from ^ 0x20 : *from;
  }
  return to;
}

/* This may block, because the launcher reads all the time. */
static void send_frame(uint8_t type, uint32_t id, const void *data, size_t length) {
  static uint8_t frame[2 * (HEADER + CHUNK) + 2] = {BEGIN};
  uint32_t numbers[] = {htonl(epoch), htonl(id)};
  uint8_t *end = escape(escape(escape(frame + 1, &type, 1), numbers, sizeof numbers), data, length);
  *end++ = END;
  for (uint8_t *next = frame; next < end;) {
    ssize_t written = write(port, next, (size_t)(end - next));
    if (written < 0 && errno != EINTR && errno != ENOMEM) exit(1);
    if (written > 0) next += written;
  }
}

static void send_number(uint8_t type, uint32_t id, size_t number) {
  uint32_t bytes = htonl((uint32_t)number);
  send_frame(type, id, &bytes, sizeof bytes);
}

static void close_pipe(struct command *c, int stream) {
  if (c->pipe[stream] >= 0) close(c->pipe[stream]);
  c->pipe[stream] = -1;
}

/* The entry in the environment by which a command's processes are known after setsid. */
static char *marker(uint32_t id) {
  static char text[48];
  snprintf(text, sizeof text, "VM_COMMAND=%08x-%08x", epoch, id);
  return text;
}

/* The group comes first and at once, so that a shell does not go on when its child has ended. */
static void signal_family(const struct command *c, int signal) {
  static char text[1 << 17];
  const char *entry = marker(c->id);
  if (kill(-c->pid, signal) < 0 && c->status < 0) kill(c->pid, signal);
  DIR *processes = opendir("/proc");
  for (struct dirent *each; processes && (each = readdir(processes));) {
    pid_t pid = atoi(each->d_name);
    if (pid <= 1 || getpgid(pid) == c->pid) continue;
    char path[32];
    snprintf(path, sizeof path, "/proc/%d/environ", pid);
    ssize_t length = read_file(path, text, sizeof text);
    if (getsid(pid) == c->pid || (length > 0 && memmem(text, (size_t)length, entry, strlen(entry))))
      kill(pid, signal);
  }
  if (processes) closedir(processes);
}

/* Runs in the child. The shell finds the program, as it does in a script. */
static _Noreturn void become_program(uint32_t id, const int streams[3], char *words, size_t length) {
  sigset_t none;
  sigemptyset(&none);
  setsid();
  for (int i = 0; i < 3; i++) dup2(streams[i], i);
  for (int i = 1; i < NSIG; i++) signal(i, SIG_DFL);
  sigprocmask(SIG_SETMASK, &none, NULL);
  setpriority(PRIO_PROCESS, 0, 0);
  set_oom_score("0");
  setrlimit(RLIMIT_NOFILE, &usual_files);
  putenv(marker(id));
  char **argv = calloc(length + 5, sizeof *argv), **next = argv;
  if (argv) {
    *next++ = "sh", *next++ = "-c", *next++ = "exec \"$@\"", *next++ = "sh";
    for (char *word = words; word < words + length; word += strlen(word) + 1) *next++ = word;
    execv("/bin/sh", argv);
  }
  perror(words);
  _exit(126);
}

static void start(uint32_t id, uint8_t *data, size_t length) {
  bool merged = data[0];
  int in[2] = {-1, -1}, out[2] = {-1, -1}, err[2] = {-1, -1};
  struct command *c = commands;
  while (c < commands_end && c->pid) c++;
  pid_t pid = -1;
  errno = EAGAIN;
  if (c < commands + COMMANDS_MAX && !pipe2(in, O_CLOEXEC) && !pipe2(out, O_CLOEXEC) &&
      (merged || !pipe2(err, O_CLOEXEC)))
    pid = fork();
  if (pid == 0)
    become_program(id, (int[]){in[0], out[1], merged ? out[1] : err[1]}, (char *)data + 1, length - 1);
  const char *problem = strerror(errno);
  close(in[0]), close(out[1]), close(err[1]);
  if (pid < 0) {
    close(in[1]), close(out[0]), close(err[0]);
    send_frame(REFUSED, id, problem, strlen(problem));
    return;
  }
  fcntl(in[1], F_SETFL, O_NONBLOCK);
  *c = (struct command){.id = id, .pid = pid, .pipe = {in[1], out[0], err[0]}, .status = -1};
  if (c == commands_end) commands_end++;
}

static void cancel(struct command *c) {
  if (c->cancelled) return;
  c->cancelled = true;
  c->kill_at = now_ms() + GRACE_MS;
  signal_family(c, SIGTERM);
}

static void queue_input(struct command *c, const uint8_t *data, size_t length) {
  c->input_ends = length == 0;
  if (c->input_ends || c->pipe[0] < 0) return;
  if (!c->input) c->input = malloc(WINDOW);
  if (!c->input || c->input_length + length > WINDOW) {
    send_frame(REFUSED, c->id, strerror(ENOMEM), strlen(strerror(ENOMEM)));
    cancel(c);
    return;
  }
  memcpy(c->input + c->input_length, data, length);
  c->input_length += length;
}

static void handle(uint8_t *frame, size_t length) {
  uint32_t id = number_at(frame + 5);
  uint8_t type = frame[0], *data = frame + HEADER;
  length -= HEADER;
  if (type == PING) send_frame(PONG, id, NULL, 0);
  if (number_at(frame + 1) != epoch) return;
  if (type == START && length > 1 && data[length - 1] == 0) start(id, data, length);
  EACH_COMMAND(c) {
    if (c->id != id) continue;
    if (type == INPUT) queue_input(c, data, length);
    if (type == OUTPUT_TAKEN && length == 4) c->output_in_flight -= number_at(data);
    if (type == SIGNAL && length == 4 && c->status < 0) kill(c->pid, (int)number_at(data));
    if (type == CANCEL) cancel(c);
  }
}

static void read_requests(void) {
  static uint8_t bytes[CHUNK], frame[REQUEST_MAX];
  static size_t length;
  static bool inside, escaped;
  ssize_t count = read(port, bytes, sizeof bytes);
  /* A port reads as ended while the launcher is not connected. */
  if (count <= 0) usleep(100000);
  for (uint8_t *next = bytes; next < bytes + (count < 0 ? 0 : count); next++) {
    if (*next == SYNC) {
      send_frame(PONG, UINT32_MAX, NULL, 0);
      continue;
    }
    if (*next == BEGIN || *next == END) {
      if (*next == END && inside && length >= HEADER) handle(frame, length);
      inside = *next == BEGIN;
      length = 0;
    } else if (length == sizeof frame) {
      inside = false;
    } else if (*next != ESCAPE) {
      frame[length++] = escaped ? *next ^ 0x20 : *next;
    }
    escaped = *next == ESCAPE;
  }
}

static void write_input(struct command *c) {
  ssize_t written = write(c->pipe[0], c->input, c->input_length);
  if (written < 0 && errno != EAGAIN) close_pipe(c, 0);
  if (written <= 0) return;
  c->input_length -= (size_t)written;
  memmove(c->input, c->input + written, c->input_length);
  send_number(INPUT_TAKEN, c->id, (size_t)written);
}

static void read_output(struct command *c, int stream) {
  static uint8_t bytes[CHUNK];
  ssize_t length = read(c->pipe[stream], bytes, sizeof bytes);
  if (length <= 0) {
    close_pipe(c, stream);
    return;
  }
  c->output_in_flight += (size_t)length;
  send_frame(stream == 1 ? OUTPUT : ERRORS, c->id, bytes, (size_t)length);
}

static void reap(int signals) {
  struct signalfd_siginfo info;
  if (read(signals, &info, sizeof info) < 0) return;
  int status;
  for (pid_t pid; (pid = waitpid(-1, &status, WNOHANG)) > 0;) {
    EACH_COMMAND(c) {
      if (c->pid == pid && c->status < 0)
        c->status = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    }
  }
}

/* A command is over when its program has ended, and no process has its output open. */
static void advance(struct command *c) {
  if (c->input_ends && c->input_length == 0) close_pipe(c, 0);
  if (c->kill_at && now_ms() >= c->kill_at) {
    signal_family(c, SIGKILL);
    c->kill_at = 0;
    close_pipe(c, 1), close_pipe(c, 2);
  }
  if (c->status < 0 || c->pipe[1] >= 0 || c->pipe[2] >= 0) return;
  if (!c->reported) send_number(EXIT, c->id, (size_t)c->status);
  c->reported = true;
  if (c->kill_at) return;
  close_pipe(c, 0);
  free(c->input);
  c->pid = 0;
}

static _Noreturn void serve(int signals) {
  static struct pollfd polled[2 + 3 * COMMANDS_MAX];
  for (;;) {
    int timeout = -1;
    struct pollfd *next = polled;
    *next++ = (struct pollfd){port, POLLIN, 0};
    *next++ = (struct pollfd){signals, POLLIN, 0};
    EACH_COMMAND(c) {
      bool may_send = c->output_in_flight < WINDOW;
      *next++ = (struct pollfd){c->input_length ? c->pipe[0] : -1, POLLOUT, 0};
      *next++ = (struct pollfd){may_send ? c->pipe[1] : -1, POLLIN, 0};
      *next++ = (struct pollfd){may_send ? c->pipe[2] : -1, POLLIN, 0};
      if (c->kill_at) timeout = 100;
    }
    if (poll(polled, (nfds_t)(next - polled), timeout) < 0) continue;
    next = polled + 2;
    EACH_COMMAND(c) {
      if (next++->revents) write_input(c);
      if (next++->revents) read_output(c, 1);
      if (next++->revents) read_output(c, 2);
    }
    if (polled[0].revents) read_requests();
    if (polled[1].revents) reap(signals);
    EACH_COMMAND(c) advance(c);
  }
}

static int open_named_port(void) {
  int fd = -1;
  glob_t names;
  if (glob("/sys/class/virtio-ports/*/name", 0, NULL, &names) != 0) return -1;
  for (size_t i = 0; i < names.gl_pathc; i++) {
    char name[64], device[64] = "/dev/";
    read_file(names.gl_pathv[i], name, sizeof name);
    if (strcmp(name, "braid.exec\n") == 0 &&
        sscanf(names.gl_pathv[i], "/sys/class/virtio-ports/%50[^/]", device + strlen(device)) == 1)
      fd = open(device, O_RDWR | O_CLOEXEC);
  }
  globfree(&names);
  return fd;
}

static int open_terminal(const char *path) {
  struct termios mode;
  int fd = open(path, O_RDWR | O_NOCTTY | O_CLOEXEC);
  /* The lock makes a second instance wait, which init starts when it has lost sight of the first. */
  if (fd < 0 || flock(fd, LOCK_EX) < 0 || tcgetattr(fd, &mode) < 0) {
    perror(path);
    exit(1);
  }
  cfmakeraw(&mode);
  tcsetattr(fd, TCSAFLUSH, &mode);
  return fd;
}

int main(int argc, char **argv) {
  /* A port gets its name some time after its driver is loaded. Most guests never have this one, so
   * the pauses grow. */
  for (int pause_ms = 20; (port = argc > 1 ? open_terminal(argv[1]) : open_named_port()) < 0;) {
    poll(NULL, 0, pause_ms);
    if (pause_ms < 3600000) pause_ms += pause_ms / 2;
  }
  /* The kernel gives each program random bytes, even before getrandom would. */
  epoch = number_at((const uint8_t *)getauxval(AT_RANDOM));
  /* It has to answer in a guest that is short of memory or processor time. */
  set_oom_score("-1000");
  setpriority(PRIO_PROCESS, 0, -20);
  getrlimit(RLIMIT_NOFILE, &usual_files);
  struct rlimit files = {4 * COMMANDS_MAX, 4 * COMMANDS_MAX};
  if (files.rlim_max < usual_files.rlim_max) files.rlim_max = usual_files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);

  sigset_t children;
  sigemptyset(&children);
  sigaddset(&children, SIGCHLD);
  sigprocmask(SIG_BLOCK, &children, NULL);
  signal(SIGPIPE, SIG_IGN);
  send_frame(PONG, 0, NULL, 0);
  serve(signalfd(-1, &children, SFD_CLOEXEC | SFD_NONBLOCK));
}
