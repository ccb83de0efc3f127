/// Short use of a real-time scheduling class: [RealTimeClass]. Exported only to the daemon.
package braid.kernel.sched;
