/// This node's part in a cluster ([Cluster]): the fabric, the directory, the NICs that it exports
/// ([NicExport]) and the addresses that it claims ([AddressClaims]).
package braid.daemon.cluster;
