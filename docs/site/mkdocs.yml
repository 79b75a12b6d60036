# The site of ./dwcp docs. Pages are Markdown files of the repository where they stand; build.py copies them, adds what is generated,
# and resolves the patterns below, each to the pages that no line before it has named. A page that is in no line is an error.
site_name: dwcp
site_description: Moves running virtual machines across a WAN, and proves it in a simulated one
use_directory_urls: false  # pages open from a folder, without a server
nav:
  - Home:
      - Home: README.md
      - Manual: docs/README.md
      - Overview: docs/model.md
      - Recipes: docs/how-to.md
  - Tutorial:
      - Your first scenario: docs/tutorial.md
      - Evacuate a site: docs/tutorial-evacuation.md
      - Start from your inventory: docs/tutorial-import.md
      - Notebooks:
          - docs/notebooks/README.md
          - docs/notebooks/first-simulation.md
          - docs/notebooks/*.md
  - Operate:
      - Install: docs/install.md
      - Set up:
          - Prepare hosts: docs/real-hosts.md
          - Cluster: docs/cluster.md
          - The agent: docs/agent.md
          - Security: docs/security.md
          - Vault: docs/vault.md
          - Registry and etcd: docs/registry.md
          - Byzantine fault tolerance: docs/byzantine.md
          - Edge sites: docs/edge.md
          - Rented hosts and cost: docs/rented-hosts.md
          - Beside other tools: docs/other-tools.md
      - Move guests:
          - Live migration: docs/migration.md
          - Supported guests: docs/guest-support.md
          - Staged migration: docs/staging.md
          - Placement and affinity: docs/placement.md
          - Migration hooks: docs/migration-hooks.md
          - Disk lookups: docs/disk-lookups.md
          - Content cache: docs/content-cache.md
          - Fast networks: docs/fast-networks.md
          - RDMA: docs/rdma.md
          - File transfer: docs/transfer.md
      - Survive failures:
          - High availability: docs/high-availability.md
          - Replication: docs/replication.md
          - Object storage: docs/object-storage.md
      - Maintain and observe:
          - Runbooks: docs/runbooks.md
          - Rollouts: docs/rollouts.md
          - Upgrades and mixed versions: docs/upgrades.md
          - Web UI: docs/page.md
          - Kubernetes: docs/kubernetes.md
          - Monitoring: docs/monitoring.md
          - Tracing: docs/tracing.md
          - SLOs: docs/slo.md
          - Audit evidence: docs/evidence.md
  - Simulate:
      - Import a fleet: docs/import.md
      - Check capacity: docs/capacity.md
      - Find what to change: docs/advice.md
      - Calibrate the simulator: docs/calibration.md
      - Simulate a cluster: docs/scenario-clusters.md
      - Simulate replication and failover: docs/scenario-replication.md
      - Find seeds that fail: docs/explore.md
      - Read reports: docs/reports.md
      - Compare and gate results: docs/gate.md
      - Python, notebooks, clusters: docs/python.md
      - Simulation fidelity: docs/fidelity.md
  - Reference:
      - Glossary: docs/glossary.md
      - Scenario files: docs/reference/scenario.md
      - Agent configuration: docs/reference/agent.md
      - Commands: docs/reference/commands.md
      - Python API: docs/reference/python.md
      - The HTTP API: docs/api.md
      - SDKs: docs/sdks.md
  - Internals:
      - Design:
          - Architecture: docs/architecture.md
          - Migration protocol: docs/migration-protocol.md
          - Forecasts: docs/forecasts.md
          - How replicas are compared: docs/replication-internals.md
          - Gossip: docs/soft-state.md
          - Consensus: docs/consensus.md
          - Determinism: docs/determinism.md
          - Simulated RDMA: docs/rdma-simulation.md
      - Formats:
          - AMST on the wire: docs/wire.md
          - Page batches (HDE): docs/hde-format.md
          - Disk lookup messages and index: docs/disk-lookup-format.md
          - Archive format: docs/archive-format.md
      - Work on dwcp:
          - Build, test, add: CONTRIBUTING.md
          - The lab: docs/lab.md
          - Fuzzing: docs/fuzzing.md
      - The engine: [engine/*README.md]
      - The agent: [agent/README.md, agent/*README.md]
      - Hypervisors: [hypervisor/*README.md]
      - The simulator: [sim/README.md, sim/*README.md]
      - Scenarios: [scenarios/README.md, scenarios/*README.md]
      - Configuration files: [config/README.md]
      - Reports: [reports/README.md, reports/*README.md]
      - The program: [cli/README.md, cli/*README.md]
      - Packages: [packaging/*README.md]
      - Python bindings: [bindings/*README.md]
      - Benches: [bench/*README.md]
      - Tests: [tests/README.md, tests/*README.md]
      - The build: [cmake/*README.md]
      - This site: [docs/site/README.md]
  - Decisions:
      - docs/decisions/README.md
      - docs/decisions/*.md

theme:
  name: material
  custom_dir: theme
  font: false  # the reader's own: no request to a server of fonts
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: indigo
      accent: indigo
      toggle: {icon: material/weather-night, name: Dark}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: indigo
      accent: indigo
      toggle: {icon: material/weather-sunny, name: Light}
  features: [navigation.tabs, navigation.top, search.highlight]
extra_css: [assets/site.css]

markdown_extensions:
  - tables
  - pymdownx.superfences
  - pymdownx.highlight
  - toc:
      permalink: true
      toc_depth: 3
      slugify: !!python/name:markdown_text.toc_slug
plugins:
  - search
