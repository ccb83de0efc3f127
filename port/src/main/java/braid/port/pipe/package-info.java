/// Ports whose other end is in this process: [PipePort] on one worker, [ThreadPipe] between two,
/// and [LoopbackPorts] and [Echo], which return what they get.
///
/// **Threads**: each end belongs to one worker.
@org.jspecify.annotations.NullMarked
package braid.port.pipe;
