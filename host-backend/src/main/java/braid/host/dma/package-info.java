/// Decides which regions of the guests' memory are mapped in the host's IOMMU, and when, so that a
/// NIC can read frames in place. [DmaUpdates] follows the regions for all NICs, and [MappedPages] keeps
/// the mappings of one. A driver makes the mappings, and this package knows none.
///
/// **Threads**: a control thread, and one of its own for pinning memory.
package braid.host.dma;
