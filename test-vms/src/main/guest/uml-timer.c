/*
 * uml-timer: keeps the timers of user-mode Linux going on a busy host.
 *
 * Its clock event is a POSIX timer that fires once, and only the handler of that signal sets the
 * next. A guest that misses one signal therefore never wakes a sleeper again. Preloaded, this
 * library makes such a timer repeat until it is set anew. A guest that keeps up sees no difference.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <time.h>

#define REPEAT_NANOS 10000000 /* a tick at HZ=100 */

static int (*next_settime)(timer_t, int, const struct itimerspec *, struct itimerspec *);

/* Now, because the first call may come from a signal handler. */
__attribute__((constructor)) static void find_next(void) {
  next_settime = dlsym(RTLD_NEXT, "timer_settime");
}

int timer_settime(timer_t timer, int flags, const struct itimerspec *wanted,
                  struct itimerspec *before) {
  struct itimerspec repeating = *wanted;
  if (repeating.it_interval.tv_sec == 0 && repeating.it_interval.tv_nsec == 0)
    repeating.it_interval.tv_nsec = REPEAT_NANOS; /* a value of 0 still disarms it */
  return next_settime(timer, flags, &repeating, before);
}
