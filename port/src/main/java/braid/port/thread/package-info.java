/// Starts the named threads that run beside the workers, and reports their failures.
@org.jspecify.annotations.NullMarked
package braid.port.thread;
