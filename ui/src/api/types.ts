/** The API's types, from the service's schemas. Types only: no code of the service is bundled. */

export type { Alert } from '../../../mgmt/src/alerts/alert.schema.ts'
export type {
  ApiToken,
  AuditRecord,
  Certificate,
  Session,
  SetupRequest,
  SetupStatus,
} from '../../../mgmt/src/auth/auth.schema.ts'
export type { SsoSettings, SsoUpdate } from '../../../mgmt/src/auth/sso/sso.schema.ts'
export type { User } from '../../../mgmt/src/auth/user.schema.ts'
export type { PlacementRule } from '../../../mgmt/src/cluster/affinity/affinity.schema.ts'
export type { Balancing } from '../../../mgmt/src/cluster/balancing/balancing.schema.ts'
export type { Cluster, ClusterMember, FoundHost, JoinCode, JoinPlan } from '../../../mgmt/src/cluster/cluster.schema.ts'
export type { FailoverState } from '../../../mgmt/src/cluster/failover/failover.schema.ts'
export type { RollingCheck, RollingRestart, RollingState } from '../../../mgmt/src/cluster/rolling/rolling.schema.ts'
export type { Metrics, ResourceKind, ResourceRef, TaskAccepted } from '../../../mgmt/src/core/api/common.schema.ts'
export type { ErrorCode } from '../../../mgmt/src/core/api/errors.ts'
export type { Permission, Role } from '../../../mgmt/src/core/api/permissions.ts'
export type { ApiEvent } from '../../../mgmt/src/core/events/event.schema.ts'
export type { Schedule } from '../../../mgmt/src/core/lib/schedule.schema.ts'
export type { Task, TaskStatus } from '../../../mgmt/src/core/tasks/task.schema.ts'
export type { Acme, AcmeConfig, AcmeUpdate } from '../../../mgmt/src/host/certificate/acme.schema.ts'
export type { Change } from '../../../mgmt/src/host/changes/change.schema.ts'
export type { HostDisk } from '../../../mgmt/src/host/disks/disk.schema.ts'
export type { HostExtension, HostExtensions } from '../../../mgmt/src/host/extensions/extension.schema.ts'
export type { Firewall, FirewallConfig } from '../../../mgmt/src/host/firewall/firewall.schema.ts'
export type { GuestShutdown } from '../../../mgmt/src/host/guest-shutdown/guest-shutdown.schema.ts'
export type { Inventory } from '../../../mgmt/src/host/hardware/inventory.schema.ts'
export type {
  Installation,
  InstallationDisk,
  InstallationInput as InstallationAnswers,
  InstallationPlan,
  InstallationStatus,
} from '../../../mgmt/src/host/installation/installation.schema.ts'
export type { ClusterIscsi, FoundTargets, HostIscsi } from '../../../mgmt/src/host/iscsi/iscsi.schema.ts'
export type { HostKeyboard } from '../../../mgmt/src/host/keyboard/keyboard.schema.ts'
export type { Forward, ForwardConfig } from '../../../mgmt/src/host/logs/forward.schema.ts'
export type { LogEntry, LogFilter, LogPage, LogSources } from '../../../mgmt/src/host/logs/log.schema.ts'
export type { MaintenanceOutlook } from '../../../mgmt/src/host/maintenance/maintenance.schema.ts'
export type { ManagementConfig, ManagementNetwork } from '../../../mgmt/src/host/management/management.schema.ts'
export type { HostMirror } from '../../../mgmt/src/host/mirror/mirror.schema.ts'
export type { Machine, NetworkBoot, PxeConfig } from '../../../mgmt/src/host/network-boot/pxe.schema.ts'
export type { Host, HostAction } from '../../../mgmt/src/host/overview/host.schema.ts'
export type { HostSecurity } from '../../../mgmt/src/host/security/security.schema.ts'
export type { SupportBundle } from '../../../mgmt/src/host/support/support.schema.ts'
export type { HostTime, TimeConfig } from '../../../mgmt/src/host/time/time.schema.ts'
export type { HostUpdate } from '../../../mgmt/src/host/updates/update.schema.ts'
export type {
  Lease,
  Network,
  NetworkConfig,
  NetworkCreate,
  NetworkUpdate,
} from '../../../mgmt/src/network/network.schema.ts'
export type { CloudImage } from '../../../mgmt/src/storage/download/cloud-images.schema.ts'
export type { DownloadSettings, ImageImport } from '../../../mgmt/src/storage/download/download.schema.ts'
export type { Export } from '../../../mgmt/src/storage/export/export.schema.ts'
export type {
  Image,
  ImageKind,
  OtherVolume,
  Pool,
  PoolCreate,
  PoolUpdate,
  Upload,
  Volume,
  VolumeClone,
  VolumeCreate,
  VolumeMove,
} from '../../../mgmt/src/storage/storage.schema.ts'
export type { CephCluster, CephHostRemoval } from '../../../mgmt/src/storage/types/ceph/cluster.schema.ts'
export type { HostVolumeGroup } from '../../../mgmt/src/storage/types/lvm-thin/volume-group.schema.ts'
export type { PoolSource } from '../../../mgmt/src/storage/types/source.schema.ts'
export type { CloudInit, CloudInitInput } from '../../../mgmt/src/vms/cloud-init/cloud-init.schema.ts'
export type { Folder } from '../../../mgmt/src/vms/folders/folder.schema.ts'
export type { Guest, GuestOutput } from '../../../mgmt/src/vms/guest/guest.schema.ts'
export type {
  Descriptor,
  ImportChoices,
  ImportPreview,
  ImportPreviewRequest,
  ImportReport,
  VmImport,
  VmImportRequest,
} from '../../../mgmt/src/vms/import/import.schema.ts'
export type { VmMigrate, VmMoveOptions } from '../../../mgmt/src/vms/migration/migration.schema.ts'
export type { SnapshotSchedule, SnapshotScheduleView } from '../../../mgmt/src/vms/schedule/schedule.schema.ts'
export type {
  Snapshot,
  SnapshotCreate,
  SnapshotList,
  SnapshotOfVm,
  SnapshotUpdate,
} from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
export type {
  PowerState,
  Vm,
  VmAction,
  VmClone,
  VmConfig,
  VmCreate,
  VmUpdate,
} from '../../../mgmt/src/vms/vm.schema.ts'
