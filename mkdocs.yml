# The pages as a site, in target/site: ./dev docs. The first page is README.md.
site_name: Braid
docs_dir: target/docs
site_dir: target/site
use_directory_urls: false
theme: {name: readthedocs, highlightjs: false}
plugins: [search]
nav:
  - Braid: index.md
  - Start:
      - Wiring and switches: wiring.md
      - Quick start: start.md
      - Concepts: concepts.md
      - Limits: limits.md
  - Guides:
      - The front-end: front-end.md
      - Attaching a libvirt domain: attach.md
      - The transparent front-end: transparent.md
      - Protecting a bridge: bridges.md
      - NIC types: nics.md
      - A vfio NIC under the service: vfio.md
      - Bonds: bonds.md
      - Failure detection: failure-detection.md
      - Beacons: beacons.md
      - Announced addresses: addresses.md
      - Guests: guests.md
      - Kernel offload: offload.md
      - Clusters: cluster.md
      - Upgrades and migration: upgrades.md
      - Operating a node: operating.md
      - The live page: page.md
      - Tuning: tuning.md
      - Proxmox VE: proxmox.md
      - Integrations: integrations.md
      - The driver pair as a library: library.md
      - Test VMs: test-vms.md
      - The conformance kit: conformance.md
      - Troubleshooting: troubleshooting.md
  - Reference:
      - Configuration: configuration.md
      - Commands: commands.md
      - Control protocol: control-protocol.md
      - Metrics and health: metrics.md
      - Glossary: glossary.md
      - Security: security.md
      - Performance: numbers.md
      - Changelog: changelog.md
  - Contributors:
      - Architecture: architecture.md
      - Contributing: contributing.md
      - Internals: internals.md
      - How faults are detected: detection.md
      - Evidence for announcements: announcements.md
      - Queues and the runtime: forwarding.md
      - Testing: testing.md
      - Benchmarking: benchmarking.md
      - Further benchmark results: appendix/results.md
      - Conformance of known programs: appendix/conformance.md
      - The paper's claims: claims.md
      - Decisions: decisions/index.md
