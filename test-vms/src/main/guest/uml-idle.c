/*
 * uml-idle: user-mode Linux does not fall asleep on an interrupt that it has not served.
 *
 * Its interrupts are signals, and while they are "disabled" the handler only marks them as pending.
 * The idle loop disables them, and then waits in sigsuspend without a look at the marks. A signal
 * in between is served only after the next one. A virtio device sends no next one before the driver
 * has asked for it, so the guest sleeps until its next timer: up to tens of milliseconds.
 *
 * Preloaded, this library lets sigsuspend return at once if such a signal has come since it last
 * returned. If that one was served already, the idle loop goes round once more for nothing.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <signal.h>

static int (*next_sigaction)(int, const struct sigaction *, struct sigaction *);
static int (*next_sigsuspend)(const sigset_t *);
static void (*handlers[NSIG])(int, siginfo_t *, void *);
static sigset_t interrupts;
static volatile sig_atomic_t interrupted;

__attribute__((constructor)) static void prepare(void) {
  next_sigaction = dlsym(RTLD_NEXT, "sigaction");
  next_sigsuspend = dlsym(RTLD_NEXT, "sigsuspend");
  sigemptyset(&interrupts);
  sigaddset(&interrupts, SIGIO);
  sigaddset(&interrupts, SIGALRM);
}

static void note(int number, siginfo_t *info, void *context) {
  interrupted = 1;
  handlers[number](number, info, context);
}

/* It must not show in `before`: the kernel tries a handler at boot and puts the former one back. */
int sigaction(int number, const struct sigaction *wanted, struct sigaction *before) {
  if (sigismember(&interrupts, number) != 1) return next_sigaction(number, wanted, before);
  void (*former)(int, siginfo_t *, void *) = handlers[number];
  struct sigaction noting;
  if (wanted && (wanted->sa_flags & SA_SIGINFO)) {
    noting = *wanted;
    handlers[number] = noting.sa_sigaction;
    noting.sa_sigaction = note;
    wanted = &noting;
  }
  int result = next_sigaction(number, wanted, before);
  if (result == 0 && before && before->sa_sigaction == note) before->sa_sigaction = former;
  return result;
}

int sigsuspend(const sigset_t *mask) {
  sigset_t before;
  sigprocmask(SIG_BLOCK, &interrupts, &before);
  if (!interrupted) next_sigsuspend(mask);
  interrupted = 0;
  sigprocmask(SIG_SETMASK, &before, NULL);
  errno = EINTR;
  return -1;
}
