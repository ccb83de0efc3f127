/*
 * generator: the end of a loop that is not under test. It sends frames through DPDK's ports, and
 * sends again what comes back, as testpmd's forwarding does. Unlike testpmd it takes any frames,
 * and never drops one, so a frame that is missing at the end was lost by the other end.
 *
 *   generator EAL-OPTION... -- SENDERS [SOCKET...]
 *
 * With one sender, port 0 sends, and frames may come back at any port. With two, each of the ports
 * 0 and 1 sends what arrives at the other. The net_vhost of each SOCKET offers no packed rings.
 *
 * It reads commands, and answers each with a line:
 *
 *   start COUNT REWRITE FILE   "started": each sender has COUNT frames under way. FILE has as many
 *                              patterns for each. If REWRITE is 1, each frame gets the next one
 *                              whenever it is sent, and otherwise only the first time
 *   frames                     "frames N at NANOSECONDS": so many have come back
 *   stop                       "lost N", once all frames have come back or are given up
 */
#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <rte_eal.h>
#include <rte_ethdev.h>
#include <rte_vhost.h>

/* These four are testpmd's in the other roles. */
#define BURST 32
#define RING 256
#define BUFFERS 16384
#define CACHE 250

#define PATTERNS_MAX (1 << 18)
#define RING_PACKED (1ULL << 34)
#define DRAIN_NANOS 200000000L

/* A port that has been silent for QUIET turns is read once in GLANCE, so standbys cost nothing. */
#define QUIET 65536
#define GLANCE 1024

static struct pattern {
  uint16_t length;
  uint8_t head[64];
} patterns[PATTERNS_MAX];

static struct sender {
  const struct pattern *first, *next, *end;
  struct rte_mbuf *waiting[RING];
  int count;
} senders[2];

static struct rte_mempool *pool;
static int ports, sender_count, under_way, rewrite;
static sem_t started;
static atomic_bool running;
static atomic_long frames;

static void require(bool holds, const char *what) {
  if (!holds) {
    fprintf(stderr, "generator: cannot %s\n", what);
    _Exit(1);
  }
}

static long now(void) {
  struct timespec t;
  clock_gettime(CLOCK_MONOTONIC, &t);
  return t.tv_sec * 1000000000L + t.tv_nsec;
}

static void write_patterns(struct sender *s, struct rte_mbuf **batch, int count) {
  const struct pattern *next = s->next, *first = s->first, *end = s->end;
  for (int i = 0; i < count; i++) {
    struct rte_mbuf *frame = batch[i];
    frame->pkt_len = frame->data_len = next->length;
    memcpy(rte_pktmbuf_mtod(frame, void *), next->head, sizeof next->head);
    if (++next == end) next = first;
  }
  s->next = next;
}

/* Frees probes and announcements, which are multicast or have another type. Returns the rest. */
static int keep_load(const struct sender *s, struct rte_mbuf **batch, int count) {
  const uint8_t *type = s->first->head + 12;
  int kept = 0;
  for (int i = 0; i < count; i++) {
    const uint8_t *head = rte_pktmbuf_mtod(batch[i], const uint8_t *);
    if (likely(!(head[0] & 1) && memcmp(head + 12, type, 2) == 0)) {
      batch[kept++] = batch[i];
    } else {
      rte_pktmbuf_free(batch[i]);
    }
  }
  return kept;
}

/* Returns how many frames of the load have come back at that port. */
static int receive(int port, bool again) {
  struct sender *s = &senders[sender_count == 2 ? 1 - port : 0];
  struct rte_mbuf **fresh = s->waiting + s->count;
  int got = rte_eth_rx_burst(port, 0, fresh, RTE_MIN(BURST, RING - s->count));
  /* Reading a frame that is not rewritten would only move its cache line to this processor. */
  if (rewrite || !again) got = keep_load(s, fresh, got);
  if (!again) {
    rte_pktmbuf_free_bulk(fresh, got);
    return got;
  }
  if (rewrite) write_patterns(s, fresh, got);
  s->count += got;
  return got;
}

static void transmit(int port) {
  struct sender *s = &senders[port];
  int sent = s->count ? rte_eth_tx_burst(port, 0, s->waiting, s->count) : 0;
  s->count -= sent;
  if (s->count && sent) memmove(s->waiting, s->waiting + sent, s->count * sizeof *s->waiting);
}

static void fill(struct sender *s) {
  require(rte_pktmbuf_alloc_bulk(pool, s->waiting, under_way) == 0, "take buffers");
  write_patterns(s, s->waiting, under_way);
  s->count = under_way;
}

static void circulate(void) {
  long busy_until[RTE_MAX_ETHPORTS] = {0};
  long count = frames;
  for (long turn = 0; atomic_load_explicit(&running, memory_order_relaxed); turn++) {
    for (int port = 0; port < ports; port++) {
      if (port < sender_count || turn < busy_until[port] || turn % GLANCE == 0) {
        int got = receive(port, true);
        if (got) busy_until[port] = turn + QUIET;
        count += got;
        transmit(sender_count == 2 ? 1 - port : 0);
      }
    }
    atomic_store_explicit(&frames, count, memory_order_relaxed);
  }
}

/* Returns how many frames do not come back. */
static int drain(void) {
  int missing = sender_count * under_way;
  for (long end = now() + DRAIN_NANOS; missing > 0 && now() < end;) {
    for (int port = 0; port < sender_count; port++) transmit(port);
    for (int port = 0; port < ports; port++) missing -= receive(port, false);
  }
  for (int i = 0; i < sender_count; i++) rte_pktmbuf_free_bulk(senders[i].waiting, senders[i].count);
  return missing;
}

static void start(const char *path) {
  FILE *file = fopen(path, "rb");
  require(file && under_way <= RING - BURST, "start");
  size_t each = fread(patterns, sizeof *patterns, PATTERNS_MAX, file) / sender_count;
  fclose(file);
  for (int i = 0; i < sender_count; i++) {
    senders[i].first = senders[i].next = patterns + i * each;
    senders[i].end = senders[i].first + each;
  }
  running = true;
  sem_post(&started);
}

static void *serve(void *unused) {
  char line[512], path[512];
  while (fgets(line, sizeof line, stdin)) {
    if (sscanf(line, "start %d %d %511[^\n]", &under_way, &rewrite, path) == 3) {
      start(path);
    } else if (strcmp(line, "frames\n") == 0) {
      printf("frames %ld at %ld\n", frames, now());
    } else {
      running = false;
    }
  }
  _Exit(0);
  return unused;
}

static void open_port(int port) {
  struct rte_eth_conf plain = {0};
  require(rte_eth_dev_configure(port, 1, 1, &plain) == 0 &&
              rte_eth_rx_queue_setup(port, 0, RING, SOCKET_ID_ANY, NULL, pool) == 0 &&
              rte_eth_tx_queue_setup(port, 0, RING, SOCKET_ID_ANY, NULL) == 0 &&
              rte_eth_dev_start(port) == 0,
          "open a port");
}

int main(int argc, char **argv) {
  setlinebuf(stdout);
  int used = rte_eal_init(argc, argv);
  require(used >= 0 && used + 1 < argc, "read the options");
  sender_count = atoi(argv[used + 1]);
  ports = rte_eth_dev_count_avail();
  require(sender_count <= ports, "find the ports");
  pool = rte_pktmbuf_pool_create("frames", BUFFERS, CACHE, 0, RTE_MBUF_DEFAULT_BUF_SIZE,
                                 rte_socket_id());
  require(pool, "make buffers");
  for (int port = 0; port < ports; port++) open_port(port);
  for (int i = used + 2; i < argc; i++) {
    require(rte_vhost_driver_disable_features(argv[i], RING_PACKED) == 0, "withhold packed rings");
  }
  pthread_t commands;
  sem_init(&started, 0, 0);
  require(pthread_create(&commands, NULL, serve, NULL) == 0, "start a thread");
  pthread_setname_np(pthread_self(), "bench-poller");
  puts("ready");
  for (;;) {
    if (sem_wait(&started) != 0) continue;
    for (int i = 0; i < sender_count; i++) fill(&senders[i]);
    puts("started");
    circulate();
    printf("lost %d\n", drain());
  }
}
