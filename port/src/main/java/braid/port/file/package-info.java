/// Atomic replacement of files, for the modules that store configuration and state. It blocks, so
/// it never runs on a worker.
package braid.port.file;
