/// Benchmarks: ours beside the peers, in one run, on one machine state.
///
/// **Why so much machinery for one ratio.** A virtual machine's CPUs are moved by its host between
/// hyper-threads of one core, cores of one cache and cores of two dies; a cache line's round trip
/// differs tenfold between these, and with it every rate of a shared ring. Absolute rates mean
/// nothing here. So two sides are measured in turn (A B, B A, A B...), a cache-line ping-pong
/// before, between and after shows the state ([MachineState]), and a pair counts only if all three
/// probes agree. What is reported is the ratio of a pair.
///
/// **Reading order**: [Bench] (the command line), [DpdkBench] (the run), [Contest] (what is
/// compared), [Side], [Generator] and its [FrameLoad], [Testpmd], [LoopBackend] and [EchoDriver]
/// (the processes under test), [StateProbe], [PairStatistics].
///
/// `gso`, `uplink`, `latency`, `scale` and `guest` measure the same way, with more than two sides,
/// figures of other units and fewer rounds: read [Comparison], then any of them.
///
/// `bench failover` is another kind: times, not rates. Read [FailoverBench] (the method),
/// [Contenders], [Outages] (the results).
///
/// `bench all` runs them one after the other, and writes the documentation's tables: see
/// [braid.bench.all].
///
/// **Processes**: everything measured is a child in a session of its own, with a raised scheduler
/// group unless the kernel has to move its frames; all are ended by pid, huge pages are given back.
package braid.bench;
