// Generated from mgmt/openapi.json by `npm run openapi`. Do not edit.

export type AccessRole = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: AccessRoleConfig
  createdAt: string
  updatedAt: string
  state: {
    builtIn: boolean
  }
}

export type AccessRoleConfig = {
  description: string
  permissions: Array<'vms:read' | 'vms:write' | 'vms:power' | 'vms:console' | 'vms:purge' | 'storage:read' | 'storage:write' | 'volumes:write' | 'networks:read' | 'networks:write' | 'backups:read' | 'backups:write' | 'backups:restore' | 'hosts:read' | 'hosts:power' | 'tasks:write' | 'audit:read' | 'logs:read' | 'settings:read' | 'settings:write'>
}

export type AccessRoleCreate = {
  description?: string | undefined
  permissions: Array<'vms:read' | 'vms:write' | 'vms:power' | 'vms:console' | 'vms:purge' | 'storage:read' | 'storage:write' | 'volumes:write' | 'networks:read' | 'networks:write' | 'backups:read' | 'backups:write' | 'backups:restore' | 'hosts:read' | 'hosts:power' | 'tasks:write' | 'audit:read' | 'logs:read' | 'settings:read' | 'settings:write'>
  name: string
}

export type AccessRoleUpdate = {
  description?: string | undefined
  permissions?: Array<'vms:read' | 'vms:write' | 'vms:power' | 'vms:console' | 'vms:purge' | 'storage:read' | 'storage:write' | 'volumes:write' | 'networks:read' | 'networks:write' | 'backups:read' | 'backups:write' | 'backups:restore' | 'hosts:read' | 'hosts:power' | 'tasks:write' | 'audit:read' | 'logs:read' | 'settings:read' | 'settings:write'> | undefined
  name?: string | undefined
}

export type AccountSshKeys = {
  sshKeys: string[]
}

export type AccountSshKeysUpdate = {
  /** lines of authorized_keys, with or without options, or keys in the format of RFC 4716 */
  sshKeys: string[]
}

export type Acknowledgement = {
  by: string
  at: string
  comment: string
}

export type Acme = {
  config: AcmeConfig
  state: AcmeState
}

export type AcmeConfig = {
  /** Automatically renews certificates requested with these settings */
  enabled: boolean
  /** URL of the CA's directory (RFC 8555) */
  directory: string
  contact: string | null
  /** Fully qualified domain names that resolve to this host */
  names: string[]
  /** The CA's terms of service were agreed to */
  termsAgreed: boolean
  /** CA certificates (PEM) for the ACME server; null: public CAs */
  ca: string | null
  externalAccount: {
    kid: string
  } | null
}

export type AcmeOrder = {
  /** seconds after which the change is reverted unless it was confirmed */
  confirmWithinSeconds?: number | undefined
}

export type AcmeState = {
  /** Names that a new request would cover */
  names: string[]
  /** The current certificate was ordered with these settings */
  inPlace: boolean
  /** When the next automatic request is due; null: never */
  nextRenewal: string | null
  lastOrder: {
    at: string
    outcome: 'issued' | 'failed'
    requestor: string
  } | null
  problem: {
    at: string
    message: string
    attempts: number
  } | null
}

export type AcmeUpdate = {
  /** Automatically renews certificates requested with these settings */
  enabled: boolean
  /** URL of the CA's directory (RFC 8555) */
  directory: string
  contact?: string | null | undefined
  /** Fully qualified domain names that resolve to this host */
  names?: string[] | undefined
  /** The CA's terms of service were agreed to */
  termsAgreed?: boolean | undefined
  /** CA certificates (PEM) for the ACME server; null: public CAs */
  ca?: string | null | undefined
  externalAccount?: {
    kid: string
    /** Never returned; null keeps the stored one */
    hmacKey?: string | null | undefined
  } | null | undefined
}

export type ActiveSession = {
  id: string
  /** Resource identifier (UUID) */
  hostId: string
  username: string
  /** From which the user logged in */
  address: string | null
  userAgent: string | null
  createdAt: string
  lastSeenAt: string
  /** The session of this request */
  current: boolean
}

export type ActiveSessionList = {
  items: ActiveSession[]
  total: number
  nextPage?: string | undefined
}

export type AdapterDisk = {
  /** /dev/mapper/WWID with multipathing */
  path: string
  multipath: boolean
  paths: Array<{
    adapter: string
    device: string
    online: boolean
  }>
}

export type AddressMapping = {
  sourceSubnet: string
  /** of the same size; each address keeps its host part */
  targetSubnet: string
  /** when absent, the former one with its host part */
  gateway?: string | undefined
  /** when absent, the former ones; those in the source subnet keep their host part */
  nameServers?: string[] | undefined
  /** run by the guest agent for each declared address that cloud-init does not set, with {mac}, {oldAddress}, {address}, {prefixLength}, {gateway} and {nameServers} replaced */
  command?: string | undefined
}

export type AddressMappingInput = {
  sourceSubnet: string
  /** of the same size; each address keeps its host part */
  targetSubnet: string
  /** when absent, the former one with its host part */
  gateway?: string | undefined
  /** when absent, the former ones; those in the source subnet keep their host part */
  nameServers?: string[] | undefined
  /** run by the guest agent for each declared address that cloud-init does not set, with {mac}, {oldAddress}, {address}, {prefixLength}, {gateway} and {nameServers} replaced */
  command?: string | undefined
}

export type AffectedVm = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** Resource identifier (UUID) */
  hostId: string
  /** `pauses`: it runs on another host, which loses quorum and fences itself */
  outcome: 'restarts' | 'stops' | 'pauses'
  /** The host on which it restarts */
  targetId: string | null
  /** Why it does not restart */
  reason: string | null
}

/** `silent`: it is connected, but has not replied. `absent`: none runs in the guest */
export type AgentStatus = 'responding' | 'silent' | 'absent'

export type Alert = {
  /** identifies the problem; the same each time it recurs */
  id: string
  kind: AlertKind
  severity: Severity
  title: string
  /** what it means and what to do */
  message: string
  resource: ResourceRef
  /** page of the web UI that shows more */
  page: string
  /** when the problem began; most are only reported after they have lasted */
  raisedAt: string
  /** null while the alert is active */
  endedAt: string | null
  changedAt: string
  acknowledged: Acknowledgement | null
  /** when the same problem occurred in the last 30 days, oldest first */
  earlier: Array<{
    raisedAt: string
    endedAt: string
  }>
}

export type AlertAcknowledge = {
  comment?: string | undefined
}

export type AlertKind = 'host-unreachable' | 'host-off' | 'cut-off' | 'service' | 'disk' | 'mirror' | 'pool-unreachable' | 'pool-space' | 'pool-overcommitted' | 'pool-copies' | 'processor' | 'memory' | 'rule' | 'certificate' | 'time' | 'update' | 'vm' | 'vms-restarted' | 'task' | 'backup'

export type AlertList = {
  items: Alert[]
  total: number
  nextPage?: string | undefined
}

export type AlertRule = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: AlertRuleConfig
  createdAt: string
  updatedAt: string
}

export type AlertRuleConfig = {
  enabled: boolean
  severity: Severity
  target: 'hosts' | 'vms' | 'pools'
  metric: 'cpuPercent' | 'cpuWaitPercent' | 'memoryPercent' | 'memoryUsedBytes' | 'memoryWaitPercent' | 'swapInBytesPerSecond' | 'diskReadBytesPerSecond' | 'diskWriteBytesPerSecond' | 'diskReadOpsPerSecond' | 'diskWriteOpsPerSecond' | 'diskReadLatencyMs' | 'diskWriteLatencyMs' | 'diskWaitPercent' | 'netRxBytesPerSecond' | 'netTxBytesPerSecond' | 'pressurePercent' | 'fileSystemPercent' | 'clockOffsetSeconds' | 'agentRespondingPercent' | 'usedPercent' | 'usedBytes' | 'freeBytes' | 'provisionedPercent' | 'untilFullDays'
  comparison: 'above' | 'below'
  /** in the unit that the name of the metric ends in */
  threshold: number
  /** how long the condition must hold */
  minutes: number
  hostIds: string[]
  vmIds: string[]
  poolIds: string[]
  tags: string[]
  tagProjects?: tagProjects | undefined
  /** appended to the message of the alert */
  description: string
}

export type AlertRuleCreate = {
  enabled?: boolean | undefined
  severity?: Severity | undefined
  target: 'hosts' | 'vms' | 'pools'
  metric: 'cpuPercent' | 'cpuWaitPercent' | 'memoryPercent' | 'memoryUsedBytes' | 'memoryWaitPercent' | 'swapInBytesPerSecond' | 'diskReadBytesPerSecond' | 'diskWriteBytesPerSecond' | 'diskReadOpsPerSecond' | 'diskWriteOpsPerSecond' | 'diskReadLatencyMs' | 'diskWriteLatencyMs' | 'diskWaitPercent' | 'netRxBytesPerSecond' | 'netTxBytesPerSecond' | 'pressurePercent' | 'fileSystemPercent' | 'clockOffsetSeconds' | 'agentRespondingPercent' | 'usedPercent' | 'usedBytes' | 'freeBytes' | 'provisionedPercent' | 'untilFullDays'
  comparison?: 'above' | 'below' | undefined
  /** in the unit that the name of the metric ends in */
  threshold: number
  /** how long the condition must hold */
  minutes?: number | undefined
  hostIds?: string[] | undefined
  vmIds?: string[] | undefined
  poolIds?: string[] | undefined
  tags?: string[] | undefined
  tagProjects?: tagProjectsInput | undefined
  /** appended to the message of the alert */
  description?: string | undefined
  name: string
}

export type AlertRuleList = {
  items: AlertRule[]
  total: number
  nextPage?: string | undefined
}

export type AlertRuleUpdate = {
  enabled?: boolean | undefined
  severity?: Severity | undefined
  target?: 'hosts' | 'vms' | 'pools' | undefined
  metric?: 'cpuPercent' | 'cpuWaitPercent' | 'memoryPercent' | 'memoryUsedBytes' | 'memoryWaitPercent' | 'swapInBytesPerSecond' | 'diskReadBytesPerSecond' | 'diskWriteBytesPerSecond' | 'diskReadOpsPerSecond' | 'diskWriteOpsPerSecond' | 'diskReadLatencyMs' | 'diskWriteLatencyMs' | 'diskWaitPercent' | 'netRxBytesPerSecond' | 'netTxBytesPerSecond' | 'pressurePercent' | 'fileSystemPercent' | 'clockOffsetSeconds' | 'agentRespondingPercent' | 'usedPercent' | 'usedBytes' | 'freeBytes' | 'provisionedPercent' | 'untilFullDays' | undefined
  comparison?: 'above' | 'below' | undefined
  /** in the unit that the name of the metric ends in */
  threshold?: number | undefined
  /** how long the condition must hold */
  minutes?: number | undefined
  hostIds?: string[] | undefined
  vmIds?: string[] | undefined
  poolIds?: string[] | undefined
  tags?: string[] | undefined
  tagProjects?: tagProjectsInput | undefined
  /** appended to the message of the alert */
  description?: string | undefined
  name?: string | undefined
}

export type AnswerFileAssignment = {
  /** The answer file; values given for a machine take precedence */
  answers: string
  machines: Array<{
    mac: string
    /** null: as in the answer file */
    hostName?: string | null | undefined
  }>
}

export type ApiEvent = {
  type: 'resource'
  seq: number
  at: string
  /** Kind of resource, for example vms. Later versions add kinds */
  kind: string
  id: string
  change: 'created' | 'updated' | 'deleted'
} | {
  type: 'task'
  seq: number
  at: string
  task: Task
}

export type ApiInfo = {
  version: string
  api: 'v1'
  /** feature level of the cluster, or of a standalone host */
  level: number
  /** what can be used at this level; releases only add names */
  features: string[]
}

export type ApiToken = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  role: Role
  /** The user whose permissions it never exceeds */
  owner: string
  /** It has the permissions of its owner */
  personal?: boolean | undefined
  createdAt: string
  expiresAt: string | null
  lastUsedAt: string | null
}

export type ApiTokenCreate = {
  name: string
  role: Role
  /** The user whose permissions it never exceeds; by default the caller, or the owner of the calling token */
  owner?: string | undefined
  expiresInDays?: number | null | undefined
  /** Your password, if the security settings require it; not for requests with a token */
  password?: string | undefined
}

export type ApiTokenCreated = {
  token: ApiToken
  secret: string
}

export type ApiTokenList = {
  items: ApiToken[]
  total: number
  nextPage?: string | undefined
}

export type AssessedVm = {
  ref: string
  name: string
  power: 'on' | 'off' | 'suspended'
  isTemplate: boolean
  cpus: number
  memoryMiB: number
  /** `review` has warnings; `skipped` belongs to vSphere itself; `imported` has a copy here */
  status: 'ready' | 'review' | 'blocked' | 'skipped' | 'imported'
  newName: string
  /** its copy here */
  vmId: string | null
  folder: string
  guestName: string
  guestType: GuestType
  sizeBytes: number
  usedBytes: number
  disks: Array<{
    ref: string
    label: string
    sizeBytes: number
    usedBytes: number
    /** null for the local pool; absent until it is mapped */
    poolId?: string | null | undefined
  }>
  findings: Array<{
    /** such as `raw-device`; later versions add codes */
    code: string
    title: string
    isBlocker: boolean
    message: string
  }>
  /** what is unchanged */
  kept: string[]
  /** what changes, or is not imported */
  changed: string[]
  /** what to do in the guest */
  actions: string[]
}

export type AssessedVmList = {
  items: AssessedVm[]
  total: number
  nextPage?: string | undefined
}

export type AssignedMachines = {
  items: Machine[]
}

export type AuditList = {
  items: AuditRecord[]
  total: number
  nextPage?: string | undefined
}

export type AuditRecord = {
  id: number
  at: string
  who: string
  from: string
  action: string
  target: string
  outcome: 'ok' | 'refused' | 'failed'
  status: number
  requestId: string
  /** host that carried out or refused the action */
  hostId?: string | undefined
}

export type AuditRetention = {
  /** older audit records and tasks are deleted */
  days: number
}

export type AutomaticUnlock = {
  /** passphrase of an encrypted pool; never stored */
  passphrase: string
  enabled: boolean
}

export type AvailableUpdate = {
  version: string
  releasedAt: string
  summary: string
  sizeBytes: number
  /** Some version that is newer than a running one has security fixes */
  hasSecurityFixes: boolean
}

export type BackedUpSettings = {
  hosts: Array<{
    /** id of the restic snapshot */
    id: string
    name: string
    time: string
    /** by topic; the format depends on the version */
    settings: Record<string, unknown>
  }>
}

export type BackedUpVm = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** Resource identifier (UUID) */
  hostId: string
  cpus: number
  memoryMiB: number
  firmware: Firmware
  disks: Array<{
    /** Resource identifier (UUID) */
    id: string
    /** of its volume */
    name: string
    /** its raw image in the restic snapshot */
    file: string
    sizeBytes: number
    /** earlier versions did not record it */
    poolName?: string | undefined
  }>
  /** the disks that its job left out */
  excludedDisks?: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
  }> | undefined
  nics: Array<{
    /** Resource identifier (UUID) */
    id: string
    mac: string
    networkName: string
    /** current network with that id or name; null when there is none */
    networkId: string | null
  }>
}

export type BackendCheck = {
  type: 'port'
} | {
  type: 'http'
  path: string
} | {
  type: 'none'
}

export type Backup = {
  /** id of the restic snapshot */
  id: string
  /** Resource identifier (UUID) */
  backupTargetId: string
  /** null for a manual backup, which never expires */
  backupJobId: string | null
  /** Resource identifier (UUID) */
  vmId: string
  vmName: string
  /** absent in the default project */
  projectId?: string | undefined
  /** that made it; earlier versions did not record it */
  installation?: BackupInstallation | undefined
  /** when that installation created or took over the VM */
  vmCreatedAt?: string | undefined
  /** inherited: from before a takeover, and exempt from retention; other: of a VM elsewhere with the same id */
  lineage?: 'own' | 'inherited' | 'other' | undefined
  /** present while it neither expires nor can be deleted */
  hold?: BackupHold | undefined
  /** in a list: true if the next maintenance of its target deletes it */
  expires?: boolean | undefined
  /** of the raw images in its restic snapshot */
  diskNames?: string[] | undefined
  /** how many disks of the VM its job left out */
  excludedDisks?: number | undefined
  time: string
  consistency: 'offline' | 'quiesced' | 'crash'
  /** of its disks */
  sizeBytes: number
  /** what it added to the repository */
  addedBytes: number
  /** verified: all of its data has been read back from the target */
  verification?: 'unverified' | 'verified' | 'damaged' | undefined
  /** of a verified backup; all of its data was read since then */
  verifiedAt?: string | undefined
  /** of a damaged backup: what cannot be read */
  damage?: string | undefined
  /** only the last one of each VM and target is kept */
  bootTest?: BackupBootTest | undefined
}

export type BackupAccess = S3BackupAccess | NfsBackupLocationInput | PoolBackupLocation | UsbBackupLocation | SmbBackupAccess

export type BackupBootTest = {
  /** passed: the guest agent responded; unconfirmed: the VM kept running, but has no agent */
  status: 'passed' | 'unconfirmed' | 'failed'
  message: string
  at: string
  hasScreenshot: boolean
}

export type BackupBootTestStart = {
  /** how long to wait for the guest */
  timeoutSeconds?: number | undefined
}

export type BackupCoverage = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** scheduled: awaits its first backup; absent: the VM was deleted, or belongs to another installation */
  status: 'current' | 'scheduled' | 'overdue' | 'failed' | 'no-job' | 'absent'
  problem: string | null
  /** the enabled jobs that select it */
  backupJobIds: string[]
  backups: number
  lastBackupAt: string | null
  /** of the disks in its newest backup */
  sizeBytes: number
  /** those of the last 31 days that have backups */
  days: Array<{
    date: string
    backups: number
    addedBytes: number
  }>
}

export type BackupCoverageList = {
  items: BackupCoverage[]
  total: number
  nextPage?: string | undefined
  /** why the backups of some targets are missing */
  problems: string[]
}

export type BackupDetails = {
  /** id of the restic snapshot */
  id: string
  /** Resource identifier (UUID) */
  backupTargetId: string
  /** null for a manual backup, which never expires */
  backupJobId: string | null
  /** Resource identifier (UUID) */
  vmId: string
  vmName: string
  /** absent in the default project */
  projectId?: string | undefined
  /** that made it; earlier versions did not record it */
  installation?: BackupInstallation | undefined
  /** when that installation created or took over the VM */
  vmCreatedAt?: string | undefined
  /** inherited: from before a takeover, and exempt from retention; other: of a VM elsewhere with the same id */
  lineage?: 'own' | 'inherited' | 'other' | undefined
  /** present while it neither expires nor can be deleted */
  hold?: BackupHold | undefined
  /** in a list: true if the next maintenance of its target deletes it */
  expires?: boolean | undefined
  /** of the raw images in its restic snapshot */
  diskNames?: string[] | undefined
  /** how many disks of the VM its job left out */
  excludedDisks?: number | undefined
  time: string
  consistency: 'offline' | 'quiesced' | 'crash'
  /** of its disks */
  sizeBytes: number
  /** what it added to the repository */
  addedBytes: number
  /** verified: all of its data has been read back from the target */
  verification?: 'unverified' | 'verified' | 'damaged' | undefined
  /** of a verified backup; all of its data was read since then */
  verifiedAt?: string | undefined
  /** of a damaged backup: what cannot be read */
  damage?: string | undefined
  /** only the last one of each VM and target is kept */
  bootTest?: BackupBootTest | undefined
  vm: BackedUpVm
}

export type BackupDrive = {
  /** of its file system */
  id: string
  name: string
}

export type BackupFile = {
  /** for display: control characters and invalid UTF-8 are replaced */
  name: string
  /** for requests: such bytes are written as %XX */
  path: string
  type: 'folder' | 'file' | 'link' | 'special'
  /** of a file */
  sizeBytes: number | null
  modifiedAt: string | null
  linkTarget: string | null
}

export type BackupFileList = {
  items: BackupFile[]
  total: number
  nextPage?: string | undefined
  /** the folder has more entries than can be listed */
  truncated: boolean
}

export type BackupFileSystem = {
  id: string
  /** its disk and partition, or its logical volume */
  name: string
  /** such as ext4, xfs, vfat or ntfs */
  type: string
  label: string
  sizeBytes: number
  /** why its files cannot be read */
  problem: string | null
}

export type BackupHold = {
  at: string
  by: string
  reason: string
}

export type BackupHoldCreate = {
  reason?: string | undefined
}

export type BackupInstallation = {
  /** of the cluster, or of the standalone host */
  id: string
  name: string
}

export type BackupJob = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: BackupJobConfig
  state: {
    /** how many it selects now */
    vms: number
    /** it selects no VM, or a VM or folder that has been deleted */
    problem: string | null
    nextAt: string | null
    lastBackupAt: string | null
    /** VMs whose last backup failed */
    failures: Array<{
      /** Resource identifier (UUID) */
      vmId: string
      vmName: string
      message: string
    }>
  }
  createdAt: string
  updatedAt: string
}

export type BackupJobConfig = {
  /** a disabled job only runs on request, and its backups do not expire */
  enabled: boolean
  /** Resource identifier (UUID) */
  backupTargetId: string
  /** including those that are created later */
  allVms: boolean
  vmIds: string[]
  /** VMs with any of these tags */
  tags: string[]
  tagProjects?: tagProjects | undefined
  /** VMs in these folders, at any depth */
  folderIds: string[]
  excludedVmIds: string[]
  schedule: Schedule
  retention: BackupRetention
  /** freezes the file systems of guests whose agent responds */
  quiesce: boolean
  /** each host that takes part also stores a report of its settings */
  includeSettings: boolean
  /** limit for each host */
  bandwidthMiBps: number | null
  /** a new backup of each running VM gets a boot test at this interval */
  bootTestDays: number | null
  /** a second target, to which each run copies its backups */
  copyBackupTargetId: string | null
  /** on the second target; null for the same */
  copyRetention: BackupRetention | null
  /** how often a run tries a VM again after an error that may pass; 2 when absent */
  retries?: number | undefined
  excludedDisks?: Array<{
    /** Resource identifier (UUID) */
    vmId: string
    /** of a disk of that VM */
    id: string
  }> | undefined
  /** notification channels that get a report of each run */
  reportChannelIds?: string[] | undefined
}

export type BackupJobCreate = {
  name: string
  /** a disabled job only runs on request, and its backups do not expire */
  enabled?: boolean | undefined
  /** id or name */
  backupTargetId: string
  /** including those that are created later */
  allVms?: boolean | undefined
  vmIds?: string[] | undefined
  /** VMs with any of these tags */
  tags?: string[] | undefined
  tagProjects?: tagProjectsInput | undefined
  /** VMs in these folders, at any depth */
  folderIds?: string[] | undefined
  excludedVmIds?: string[] | undefined
  schedule: ScheduleInput
  retention?: BackupRetentionInput | undefined
  /** freezes the file systems of guests whose agent responds */
  quiesce?: boolean | undefined
  /** each host that takes part also stores a report of its settings */
  includeSettings?: boolean | undefined
  /** limit for each host */
  bandwidthMiBps?: number | null | undefined
  /** a new backup of each running VM gets a boot test at this interval */
  bootTestDays?: number | null | undefined
  /** a second target, to which each run copies its backups */
  copyBackupTargetId?: string | null | undefined
  /** on the second target; null for the same */
  copyRetention?: BackupRetentionInput | null | undefined
  /** how often a run tries a VM again after an error that may pass; 2 when absent */
  retries?: number | undefined
  excludedDisks?: Array<{
    /** id or name */
    vmId: string
    /** of a disk of that VM */
    id: string
  }> | undefined
  /** notification channels that get a report of each run */
  reportChannelIds?: string[] | undefined
}

export type BackupJobList = {
  items: BackupJob[]
  total: number
  nextPage?: string | undefined
}

export type BackupJobUpdate = {
  /** a disabled job only runs on request, and its backups do not expire */
  enabled?: boolean | undefined
  /** id or name */
  backupTargetId?: string | undefined
  /** including those that are created later */
  allVms?: boolean | undefined
  vmIds?: string[] | undefined
  /** VMs with any of these tags */
  tags?: string[] | undefined
  tagProjects?: tagProjectsInput | undefined
  /** VMs in these folders, at any depth */
  folderIds?: string[] | undefined
  excludedVmIds?: string[] | undefined
  schedule?: ScheduleInput | undefined
  retention?: BackupRetentionInput | undefined
  /** freezes the file systems of guests whose agent responds */
  quiesce?: boolean | undefined
  /** each host that takes part also stores a report of its settings */
  includeSettings?: boolean | undefined
  /** limit for each host */
  bandwidthMiBps?: number | null | undefined
  /** a new backup of each running VM gets a boot test at this interval */
  bootTestDays?: number | null | undefined
  /** a second target, to which each run copies its backups */
  copyBackupTargetId?: string | null | undefined
  /** on the second target; null for the same */
  copyRetention?: BackupRetentionInput | null | undefined
  /** how often a run tries a VM again after an error that may pass; 2 when absent */
  retries?: number | undefined
  excludedDisks?: Array<{
    /** id or name */
    vmId: string
    /** of a disk of that VM */
    id: string
  }> | undefined
  /** notification channels that get a report of each run */
  reportChannelIds?: string[] | undefined
  name?: string | undefined
}

export type BackupList = {
  items: Backup[]
  total: number
  nextPage?: string | undefined
  /** why the backups of some targets are missing */
  problems: string[]
}

export type BackupLocation = S3BackupLocation | NfsBackupLocation | PoolBackupLocation | UsbBackupLocation | SmbBackupLocation

export type BackupPassphraseChange = {
  /** the new one; it is never returned */
  passphrase: string
  /** the repository has it already, and is not changed */
  existing?: boolean | undefined
  /** the former one stays valid until it is revoked */
  keepFormer?: boolean | undefined
}

export type BackupRetention = {
  /** the newest backups */
  last: number
  /** the last backup of this many days */
  daily: number
  /** the same for weeks, which begin on Monday */
  weekly: number
  /** the same for months */
  monthly: number
  /** the same for years */
  yearly: number
}

export type BackupRetentionInput = {
  /** the newest backups */
  last?: number | undefined
  /** the last backup of this many days */
  daily?: number | undefined
  /** the same for weeks, which begin on Monday */
  weekly?: number | undefined
  /** the same for months */
  monthly?: number | undefined
  /** the same for years */
  yearly?: number | undefined
}

export type BackupTarget = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: {
    location: BackupLocation
    /** only for restores: no backups are added or deleted */
    readOnly: boolean
    /** when retention and verification run each day */
    maintenance: {
      /** hours and minutes; an hourly schedule uses only the minutes */
      time: string
      timeZone: string
    }
    /** all data is read back over this many days; with 0, only the structure is checked */
    verifyDays: number
    /** an alert is raised as the repository approaches this size; it is not enforced */
    quotaGiB: number | null
  }
  state: {
    address: string
    repositoryId: string
    /** the only host that can use it; null when all can */
    hostId: string | null
    status: 'healthy' | 'warning' | 'damaged' | 'unavailable'
    problem: string | null
    usage: BackupUsage | null
    verifiedAt: string | null
    /** present while the passphrase before the last change is still valid */
    formerPassphrase?: {
      /** it is only revoked on request */
      isKept: boolean
      /** names of the USB drives that have to be plugged in */
      waitingDrives: string[]
    } | undefined
    /** of a USB target; its backups, usage and verification are those of the drive in use */
    drives?: Array<{
      /** of its file system */
      id: string
      name: string
      isInUse: boolean
      lastUsedAt: string | null
    }> | undefined
  }
  createdAt: string
  updatedAt: string
}

export type BackupTargetCreate = {
  name: string
  location: BackupAccess
  /** encrypts the repository; it is never returned */
  passphrase: string
  /** connects a repository instead of creating one */
  existing?: boolean | undefined
  /** only for restores: no backups are added or deleted */
  readOnly?: boolean | undefined
  /** when retention and verification run each day */
  maintenance?: {
    /** hours and minutes; an hourly schedule uses only the minutes */
    time?: string | undefined
    timeZone?: string | undefined
  } | undefined
  /** all data is read back over this many days; with 0, only the structure is checked */
  verifyDays?: number | undefined
  /** an alert is raised as the repository approaches this size; it is not enforced */
  quotaGiB?: number | null | undefined
}

export type BackupTargetList = {
  items: BackupTarget[]
  total: number
  nextPage?: string | undefined
}

export type BackupTargetUpdate = {
  name?: string | undefined
  /** a new address, keys or password for the same repository */
  location?: BackupAccess | undefined
  /** only for restores: no backups are added or deleted */
  readOnly?: boolean | undefined
  /** when retention and verification run each day */
  maintenance?: {
    /** hours and minutes; an hourly schedule uses only the minutes */
    time?: string | undefined
    timeZone?: string | undefined
  } | undefined
  /** all data is read back over this many days; with 0, only the structure is checked */
  verifyDays?: number | undefined
  /** an alert is raised as the repository approaches this size; it is not enforced */
  quotaGiB?: number | null | undefined
}

export type BackupUsage = {
  usedBytes: number
  /** of the file system; null for S3 */
  freeBytes: number | null
  capacityBytes: number | null
}

export type BackupsCopy = {
  /** the destination */
  backupTargetId: string
}

export type BackupsDelete = {
  backupIds: string[]
}

export type Balancing = {
  config: BalancingConfig
  state: {
    /** the host that computes recommendations; another takes over if it fails */
    plannerName: string | null
    /** when the recommendations last changed */
    plannedAt: string | null
    recommendations: Recommendation[]
  }
}

export type BalancingApply = {
  /** only these VMs; all recommendations when absent */
  vmIds?: string[] | undefined
}

export type BalancingConfig = {
  /** recommend: migrations are only recommended; automatic: they are applied */
  mode: 'off' | 'recommend' | 'automatic'
  /** full: migrate when a host is nearly full; clear: when it is clearly busier than another; small: even for small differences */
  threshold: BalancingThreshold
}

export type BalancingThreshold = 'full' | 'clear' | 'small'

export type BalancingUpdate = {
  /** recommend: migrations are only recommended; automatic: they are applied */
  mode?: 'off' | 'recommend' | 'automatic' | undefined
  /** full: migrate when a host is nearly full; clear: when it is clearly busier than another; small: even for small differences */
  threshold?: BalancingThreshold | undefined
}

export type BindTpm = {
  /** The passphrase or the recovery key */
  secret: string
}

export type Bmc = {
  /** Resource identifier (UUID) */
  hostId: string
  hostName: string
  protocol: BmcProtocol
  address: string
  user: string
  fingerprint: string | null
  powerOn: boolean
  /** It reports the UUID or serial number of the host */
  verified: boolean
  /** Why its last check failed. It is then not used for fencing */
  problem: string | null
}

export type BmcList = {
  items: Bmc[]
}

export type BmcProtocol = 'redfish' | 'ipmi'

export type BmcSensor = {
  name: string
  kind: 'power' | 'fan' | 'temperature' | 'voltage' | 'memory' | 'disk' | 'other'
  status: 'ok' | 'warning' | 'critical'
  /** A value with its unit, or the states that the sensor asserts */
  reading: string
}

export type BmcSettings = {
  protocol: BmcProtocol
  /** A name or an IP address, with the port unless it is 443 for Redfish, or 623 for IPMI */
  address: string
  user: string
  /** Omit it to keep the current one, if protocol, address and fingerprint stay the same */
  password?: string | undefined
  /** For Redfish: SHA-256 of the certificate to trust. A test reports it */
  fingerprint?: string | null | undefined
  /** Power the host on again after it was fenced */
  powerOn?: boolean | undefined
  /** Accept the BMC although no UUID or serial number shows that it belongs to the host */
  allowUnverified?: boolean | undefined
}

export type BmcTest = {
  /** The name of the host that contacted the BMC */
  testedFrom: string
  /** Why the BMC cannot be used for fencing */
  problem: string | null
  /** Of its certificate, if the settings name none or another one. No password was sent */
  untrustedFingerprint: string | null
  power: 'on' | 'off' | 'changing' | null
  /** The server that the BMC controls */
  system: SystemIdentity | null
  /** That server has the UUID or serial number of the host */
  verified: boolean
}

export type BmcTestRequest = {
  /** By default, the saved ones */
  settings?: BmcSettings | undefined
}

export type BootDevice = 'disk' | 'cdrom' | 'network'

export type BridgedConfig = {
  type: 'bridged'
  description: string
  /** null for untagged traffic, and in a trunk */
  vlan: number | null
  /** VLANs that guests tag on their own: `all`, or a list such as `10,20-30`, in which 0 is untagged */
  trunk?: string | undefined
  /** name of an uplink of the hosts; absent for the management uplink */
  uplink?: string | undefined
}

export type CephCluster = {
  health: 'good' | 'warning' | 'critical'
  problems: CephProblem[]
  copies: number
  tolerates?: CephTolerance | undefined
  /** share of the data that is fully replicated and correctly placed */
  completePercent: number
  disks: CephClusterDisk[]
  hosts: CephClusterHost[]
  /** share of the data without a confirmed current copy on an online disk; 100 when Ceph cannot tell */
  onlyMissingPercent: number
  /** the monitors, which store the cluster map: without their quorum, all VMs in the pool stall */
  monitors: {
    total: number
    responding: number
  }
}

export type CephClusterDisk = {
  /** OSD number: `osd.0` is 0 */
  number: number
  /** null when the host is unknown */
  hostId: string | null
  /** model and serial number of the disk, or else its path */
  device?: string | undefined
  /** whether it is a hard disk */
  rotational?: boolean | undefined
  /** `leaving`: its data is being drained to other disks */
  status: 'working' | 'missing' | 'leaving'
  sizeBytes: number
  usedBytes: number
}

export type CephClusterHost = {
  /** its name in Ceph, which does not change when the host is renamed */
  name: string
  /** null when it is no longer a member of the host cluster */
  hostId: string | null
  /** `missing`: neither the host nor its disks respond */
  status: 'working' | 'missing'
  hasMonitor: boolean
}

export type CephCopies = {
  /** must exceed the current number of copies */
  copies: number
}

export type CephDiskRemoval = {
  /** its OSD number */
  disk: number
  /** proceed even if some data has no confirmed current copy on an online disk; that data is lost */
  acceptLoss?: boolean | undefined
}

export type CephHostRemoval = {
  /** its `name` in `hosts` of the cluster */
  host: string
  /** name of the host, as confirmation; its name in Ceph if it is no longer a member */
  confirmName: string
  /** proceed even if some data has no confirmed current copy on an online disk; that data is lost */
  acceptLoss?: boolean | undefined
}

export type CephNetworkChange = {
  /** a host network for storage; null for the management network */
  network: string | null
}

export type CephProblem = {
  /** name of Ceph's health check */
  code: string
  problem: string
  advice: string
  severity: 'warning' | 'critical'
  /** whether the action `repair` addresses it */
  repairable?: boolean | undefined
}

export type CephRepair = {
  /** proceed even if some data has no confirmed current copy on an online disk; that data is lost */
  acceptLoss?: boolean | undefined
}

export type CephSource = {
  type: 'ceph'
  /** names in /dev/disk/by-id of blank disks of the host that creates it; empty when they were removed */
  disks?: string[] | undefined
  /** additional hosts with blank disks, to create the pool on several hosts */
  otherHosts?: Array<{
    /** Resource identifier (UUID) */
    hostId: string
    disks: string[]
  }> | undefined
  /** number of copies of all data; by default 3. With a witness, use 4 or 2 on two hosts or in two zones */
  copies?: number | undefined
  failureDomain?: FailureDomain | undefined
  /** host network for all of its traffic; null for the management network. By default, a storage network in which all hosts have an address */
  network?: string | null | undefined
  /** its disks and its traffic are encrypted; each host keeps the keys of its disks */
  encrypted?: true | undefined
  /** addresses of the monitors of an existing cluster, instead of disks */
  monitors?: string[] | undefined
  /** user of an existing cluster; stored without `client.` */
  user?: string | undefined
  /** replicated pool of an existing cluster */
  pool?: string | undefined
}

export type CephSourceInput = {
  type: 'ceph'
  /** names in /dev/disk/by-id of blank disks of the host that creates it; empty when they were removed */
  disks?: string[] | undefined
  /** additional hosts with blank disks, to create the pool on several hosts */
  otherHosts?: Array<{
    /** id or name */
    hostId: string
    disks: string[]
  }> | undefined
  /** number of copies of all data; by default 3. With a witness, use 4 or 2 on two hosts or in two zones */
  copies?: number | undefined
  failureDomain?: FailureDomain | undefined
  /** host network for all of its traffic; null for the management network. By default, a storage network in which all hosts have an address */
  network?: string | null | undefined
  /** its disks and its traffic are encrypted; each host keeps the keys of its disks */
  encrypted?: true | undefined
  /** addresses of the monitors of an existing cluster, instead of disks */
  monitors?: string[] | undefined
  /** user of an existing cluster; stored without `client.` */
  user?: string | undefined
  /** replicated pool of an existing cluster */
  pool?: string | undefined
}

/** the largest part of a healthy pool that can fail while VMs keep writing */
export type CephTolerance = 'none' | 'disk' | 'host' | 'zone'

export type Certificate = {
  /** Empty for a certificate that has names only */
  subject: string
  issuer: string
  validFrom: string
  validTo: string
  fingerprint256: string
  selfSigned: boolean
  subjectAltNames: string[]
}

export type CertificateRenewal = {
  /** seconds after which the change is reverted unless it was confirmed */
  confirmWithinSeconds?: number | undefined
}

export type CertificateUpload = {
  certificate: string
  key: string
  /** seconds after which the change is reverted unless it was confirmed */
  confirmWithinSeconds?: number | undefined
}

export type ChainCopy = {
  /** Resource identifier (UUID) */
  chainId: string
  stream: string
  links: ChainLink[]
}

export type ChainHead = {
  seq: number
  hash: string
}

export type ChainLink = {
  seq: number
  /** hash of the record before; for the first, the id of the chain */
  previous: string
  /** SHA-256 of `previous`, a line feed, and `body` */
  hash: string
  /** a timeline entry, as JSON */
  body: string
}

export type ChainReport = {
  chains: Array<{
    /** Resource identifier (UUID) */
    id: string
    /** Resource identifier (UUID) */
    hostId: string
    records: number
    head: ChainHead
    problems: string[]
  }>
}

export type ChainVerdict = {
  verdict: 'same' | 'expired' | 'different' | 'missing'
}

export type Change = {
  /** Resource identifier (UUID) */
  id: string
  /** Resource identifier (UUID) */
  hostId: string
  kind: ChangeKind
  title: string
  requestor: string
  status: ChangeStatus
  confirmWithinSeconds: number
  remainingSeconds: number | null
  reason: string | null
  addresses: string[]
  createdAt: string
  endedAt: string | null
}

export type ChangeKind = 'management-network' | 'certificate' | 'host-name' | 'firewall' | 'host-networks' | 'interface-tuning' | 'kernel'

export type ChangeList = {
  items: Change[]
  total: number
  nextPage?: string | undefined
}

export type ChangePasswordRequest = {
  currentPassword: string
  newPassword: string
  /** Also revoke your personal API tokens */
  revokeTokens?: boolean | undefined
}

export type ChangeStatus = 'applying' | 'waiting' | 'confirming' | 'confirmed' | 'reverting' | 'reverted'

export type ChannelTestResult = {
  /** null when the server has accepted the message */
  error: string | null
}

export type ChannelType = 'email' | 'webhook' | 'slack' | 'teams' | 'pagerduty' | 'ntfy' | 'heartbeat' | 'discord' | 'telegram' | 'gotify' | 'mattermost'

export type CloudImage = {
  /** suggested for the image */
  name: string
  title: string
  url: string
  checksumUrl: string
}

export type CloudInit = {
  user: string
  sshKeys: string[]
  hostName: string
  /** of the first adapter; null for DHCP */
  network: GuestNetwork | null
  /** of the second adapter and those after it, in their order; DHCP for null and the rest */
  otherNetworks?: Array<GuestNetwork | null> | undefined
  packages: string[]
  /** install and start the QEMU guest agent */
  guestAgent: boolean
  /** pass the user data to the guest unchanged, without the user, keys and packages; Talos and Ignition configs always are */
  rawUserData?: boolean | undefined
  hasPassword: boolean
  hasUserData: boolean
  /** present if the guest gets the user data unchanged */
  userDataFormat?: 'talos' | 'ignition' | 'raw' | undefined
  /** the guest applies a change when it is next started after this time */
  changedAt: string
}

export type CloudInitInput = {
  user?: string | undefined
  /** stored as a hash at once; null removes it, and when absent the current one stays */
  password?: string | null | undefined
  /** lines of authorized_keys, with or without options, or keys in the format of RFC 4716 */
  sshKeys?: string[] | undefined
  /** made from the VM's name when absent */
  hostName?: string | undefined
  /** of the first adapter; null for DHCP */
  network?: GuestNetworkInput | null | undefined
  /** the same for the second adapter and those after it; when absent the current ones stay */
  otherNetworks?: Array<GuestNetworkInput | null> | undefined
  packages?: string[] | undefined
  /** install and start the QEMU guest agent */
  guestAgent?: boolean | undefined
  /** cloud-config, a script, a Jinja template, MIME multipart, or a Talos or Ignition config; when absent the current one stays */
  userData?: string | undefined
  /** pass the user data to the guest unchanged, without the user, keys and packages; Talos and Ignition configs always are */
  rawUserData?: boolean | undefined
  /** ignored, so that settings that were read can be sent back */
  userDataFormat?: string | undefined
  /** ignored, so that settings that were read can be sent back */
  hasPassword?: boolean | undefined
  /** ignored, so that settings that were read can be sent back */
  hasUserData?: boolean | undefined
  /** ignored, so that settings that were read can be sent back */
  changedAt?: string | undefined
}

export type Cluster = {
  id: string | null
  name: string
  /** Resource identifier (UUID) */
  hostId: string
  readOnlyReason: string | null
  notice: string | null
  level: ClusterLevel
  members: ClusterMember[]
  /** the CPU model `cluster` for each manufacturer; present while new VMs get it */
  cpuBaselines?: Array<{
    vendor: string
    model: string
    limitedBy: string[]
  }> | undefined
}

export type ClusterIscsi = {
  hosts: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    /** null for a host that does not respond */
    initiatorName: string | null
  }>
  targets: Array<{
    /** Resource identifier (UUID) */
    id: string
    target: string
    portals: string[]
    /** CHAP user; null: none */
    user: string | null
    hosts: Array<{
      /** Resource identifier (UUID) */
      id: string
      state: 'connected' | 'degraded' | 'disconnected' | 'unknown'
      problem: string | null
    }>
  }>
}

export type ClusterKeys = {
  /** end of the last complete rotation */
  rotatedAt: string | null
  /** a rotation has begun and not ended: earlier keys may still be valid */
  incomplete: boolean
  /** of the rotation in progress */
  taskId: string | null
  /** names of removed hosts whose keys are still valid */
  removedHosts: string[]
  /** why the keys cannot be rotated now */
  obstacles: string[]
}

export type ClusterLevel = {
  /** features of higher levels are refused, and so are rollbacks below it */
  current: number
  /** highest level that the version of any host supports */
  supported: number
  /** hosts that keep `current` below `supported` */
  obstacles: LevelObstacle[]
}

export type ClusterMap = {
  /** Without witnesses */
  hosts: MapHost[]
}

export type ClusterMember = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  addresses: string[]
  version: string
  /** highest feature level that its version supports */
  level?: number | undefined
  role: HostRole
  /** the room or site with which it fails */
  zone?: string | undefined
  status: MemberStatus
  since: string | null
  voter: boolean
  /** it holds a vote that it cannot cast at the moment: `voter` is false, but quorum still counts it */
  silentVoter?: boolean | undefined
  joinedAt: string
  cpuLevel?: number | undefined
  certificate: {
    validTo: string
    fingerprint256: string
  } | null
}

export type ClusterMemberUpdate = {
  role?: HostRole | undefined
  /** the room or site with which the host fails; null for none */
  zone?: string | null | undefined
}

export type ClusterUpdate = {
  name: string
}

export type ComponentHealth = {
  bmcSensors: BmcSensor[]
  /** ECC errors of each module since the boot */
  memoryErrors: MemoryErrors[]
  /** Physical disks behind RAID controllers */
  raidDisks: InventoryDisk[]
  /** Sources that have failed; their last readings are kept */
  unreadable: Array<{
    source: string
    reason: string
  }>
}

export type ConfirmName = {
  confirmName: string
}

export type ConfirmRecoveryKey = {
  recoveryKey: string
}

export type ConnectTarget = {
  /** iSCSI qualified name of the target */
  target: string
  /** Each is a path to the same disks */
  portals: string[]
  /** Not needed if the target checks only the initiator name */
  chap?: {
    user: string
    password: string
    /** Mutual CHAP: the credentials with which the target authenticates */
    mutual?: {
      user: string
      password: string
    } | undefined
  } | undefined
}

export type CpuModel = 'host' | 'x86-64-v2' | 'x86-64-v3' | 'cluster'

export type CpuPriority = 'low' | 'normal' | 'high'

export type CustomerPortSettings = {
  enabled: boolean
  /** TCP port on every host */
  port: number
  /** Networks that can reach it; empty: all networks */
  sources: Array<string | string>
}

export type CustomerPortSettingsInput = {
  enabled?: boolean | undefined
  /** TCP port on every host */
  port?: number | undefined
  /** Networks that can reach it; empty: all networks */
  sources?: string[] | undefined
}

export type Customisation = {
  hostName: string
  user?: string | undefined
}

export type DeletedItem = {
  /** Resource identifier (UUID) */
  id: string
  /** of the VM or the volume */
  name: string
  /** absent in the default project */
  projectId?: string | undefined
  config: {
    type: DeletedType
    /** the id of the VM or the volume, which it gets back */
    resourceId: string
    /** the VM that a disk belonged to */
    vm?: ResourceRef | undefined
    deletedBy: string
    /** when it is purged, unless its pool needs the space earlier */
    expiresAt: string
  }
  state: {
    phase: 'ready' | 'deleting'
    volumeCount: number
    /** provisioned size of its volumes */
    sizeBytes: number
    /** space that it uses in pools */
    usedBytes: number
  }
  /** when it was deleted */
  createdAt: string
  updatedAt: string
}

export type DeletedItemList = {
  items: DeletedItem[]
  total: number
  nextPage?: string | undefined
}

export type DeletedItemPreview = {
  name: string
  /** what does not come back as it was */
  differences: string[]
}

export type DeletedItemRestore = {
  /** another name for the VM or the volume, if its own is taken */
  name?: string | undefined
  /** an adapter whose MAC or IP address is taken gets a new one, instead of the restore being refused */
  newAddresses?: boolean | undefined
}

/** `disk`: a volume that was deleted as the disk of a VM. `restore`: what a VM was before a restore in place */
export type DeletedType = 'vm' | 'disk' | 'volume' | 'restore'

export type DeliveryFailure = {
  message: string
  since: string
  attempts: number
  /** equal to `since` when a recipient was refused permanently */
  retryAt: string
}

export type DeploymentOption = {
  id: string
  label: string
  description: string
}

export type Descriptor = {
  /** content of the .ovf file */
  ovf?: string | undefined
  /** content of the .vmx file */
  vmx?: string | undefined
  /** content of qemu-server.conf */
  proxmoxConfig?: string | undefined
  /** names of the accompanying files, so that the report can list missing ones */
  files?: string[] | undefined
  /** the same files in detail, so that snapshots and split disks can be checked */
  fileDetails?: ImportFileDetails[] | undefined
}

export type DisconnectCheck = {
  /** What has to be done first; null: nothing */
  reason: string | null
}

export type DiscoverTargets = {
  /** Name or address, with a port unless it is 3260 */
  address: string
  /** If the storage system requires CHAP for discovery; not stored */
  chap?: {
    user: string
    password: string
  } | undefined
}

/** `scsi` is VirtIO SCSI. UEFI firmware cannot boot from `pvscsi`, `lsi-sas` or `lsi-parallel` */
export type DiskBus = 'virtio' | 'sata' | 'scsi' | 'pvscsi' | 'lsi-sas' | 'lsi-parallel' | 'nvme'

export type DiskHealth = {
  /** SMART self-assessment; null when it has none */
  passed: boolean | null
  temperatureCelsius: number | null
  powerOnHours: number | null
  wearPercent: number | null
  badSectors: number | null
  checkedAt: string | null
  /** Why there is no report */
  problem: string | null
}

export type DiskLimits = {
  iops?: number | undefined
  mibPerSecond?: number | undefined
  burstIops?: number | undefined
  burstMibPerSecond?: number | undefined
}

export type DiskRemoval = 'keep-volume' | 'delete-volume'

export type DiskSource = {
  type: 'disk'
  /** name of the disk in /dev/disk/by-id */
  disk: string
  /** the second disk of a mirrored pool */
  mirrorDisk?: string | undefined
  /** file system of an existing pool on the disk, to reuse it with its contents */
  fileSystem?: string | undefined
  /** its disks are encrypted with LUKS2; requires `passphrase` */
  encrypted?: true | undefined
  /** each pair of disks holds the same data (RAID 1) */
  mirrored?: true | undefined
}

export type DownloadSettings = {
  /** allows downloads from private networks, from this host, and from metadata services */
  allowPrivateAddresses: boolean
  /** replaces the built-in catalogue unless it is empty; unchanged when absent */
  cloudImages?: Array<{
    /** suggested for the image */
    name: string
    title: string
    url: string
    checksumUrl: string
  }> | undefined
}

export type EffectiveAccess = {
  subject: ResourceRef
  permissions: Array<'public' | 'self' | 'vms:read' | 'vms:write' | 'vms:power' | 'vms:console' | 'vms:purge' | 'storage:read' | 'storage:write' | 'volumes:write' | 'networks:read' | 'networks:write' | 'backups:read' | 'backups:write' | 'backups:restore' | 'projects:read' | 'hosts:read' | 'hosts:power' | 'tasks:read' | 'tasks:write' | 'events:read' | 'audit:read' | 'logs:read' | 'settings:read' | 'settings:write'>
  reasons: Array<{
    role: string
    /** null for the installation */
    scope: ResourceRef | null
    /** names of the project and the folders that contain the scope */
    scopePath: string[]
    /** null for the role of the user or token itself */
    grantId: string | null
    /** a group of the user, or the owner of a personal token */
    through: ResourceRef | null
  }>
}

export type EffectiveAccessList = {
  items: EffectiveAccess[]
  total: number
  nextPage?: string | undefined
}

export type EmailOAuth = {
  tenantId: string
  clientId: string
  /** the login server of a national cloud; https://login.microsoftonline.com by default */
  authority?: string | undefined
  /** https://outlook.office365.com/.default by default */
  scope?: string | undefined
}

export type EmailSettings = {
  /** the default port is 587 for `starttls`, 465 for `tls` and 25 for `none` */
  server: string
  security: 'starttls' | 'tls' | 'none'
  user?: string | undefined
  from: string
  to: string[]
  /** the name in the EHLO greeting; by default the full name or the address of the host */
  heloName?: string | undefined
  /** logs in to Microsoft 365; `secret` is the client secret */
  oauth?: EmailOAuth | undefined
}

export type EncryptedPool = {
  type: 'disk' | 'lvm-thin' | 'shared-disk'
  id: string
}

export type EnrolKeys = {
  /** The name of the host */
  confirmName: string
}

export type ErrorBody = {
  code: 'invalid_request' | 'unauthenticated' | 'setup_required' | 'forbidden' | 'csrf_failed' | 'not_found' | 'method_not_allowed' | 'name_taken' | 'illegal_state' | 'in_use' | 'offset_mismatch' | 'new_connection_required' | 'etag_mismatch' | 'too_large' | 'unsupported_media_type' | 'verification_failed' | 'locked' | 'precondition_required' | 'rate_limited' | 'internal' | 'unavailable' | 'no_space' | 'second_factor_required' | 'quota_exceeded' | 'would_lose'
  /** What went wrong and what to do about it */
  message: string
  requestId: string
  details?: Record<string, unknown> | undefined
}

export type Export = {
  /** Resource identifier (UUID) */
  id: string
  fileName: string
  /** the exported VM or volume */
  of: ResourceRef
  sizeBytes: number
  createdAt: string
  /** when it expires, unless it is downloaded again */
  expiresAt: string
}

export type ExportList = {
  items: Export[]
}

export type ExtensionName = 'ceph'

export type FactorAdded = {
  session: Session
  /** Only with the first factor, and shown only once */
  recoveryCodes: string[]
}

export type FactorRemoval = {
  password: string
  factor: string
}

export type FailoverAdapter = {
  mac: string
  /** its name where the adapter was last */
  network: string
  /** returned: a failback brings it back */
  change: 'omitted' | 'returned'
}

export type FailoverAddress = {
  mac: string
  /** its name at the source */
  network: string
  /** null when no address in the source subnet is known */
  from: string | null
  to: string | null
  /** what changes it in the guest */
  method: 'cloud-init' | 'dhcp' | 'command' | 'manual'
}

export type FailoverCapacity = {
  config: FailoverCapacityConfig
  state: {
    /** memory for VMs on the hosts that accept VMs */
    totalMiB: number
    /** configured memory of the VMs that run on them */
    usedMiB: number
    /** free memory that the failures require */
    reservedMiB: number
    /** what remains for further protected VMs */
    availableMiB: number
    /** why the failures are not tolerated */
    problem: string | null
    /** a host whose failure is not tolerated */
    criticalHost: {
      id: string
      name: string
    } | null
  }
}

export type FailoverCapacityConfig = {
  /** simultaneous host failures to tolerate */
  hostFailures: number
  /** refuse to start VMs that would use the reserved memory */
  admissionControl: boolean
}

export type FailoverCapacityUpdate = {
  /** simultaneous host failures to tolerate */
  hostFailures?: number | undefined
  /** refuse to start VMs that would use the reserved memory */
  admissionControl?: boolean | undefined
}

/** what a failover makes of the project, the security groups and the addresses of the VM */
export type FailoverPreview = {
  /** of the VM */
  name?: string | undefined
  /** those that the VM loses, or gets back */
  adapters?: FailoverAdapter[] | undefined
  project: {
    from: string
    /** null without a mapping */
    projectId: string | null
  }
  securityGroups: Array<{
    /** name of a security group at the source, as `project:group` unless it is in the default project */
    from: string
    /** null lets its members run without it */
    securityGroupId: string | null
    isMapped: boolean
  }>
  addresses: FailoverAddress[]
  /** its pool cannot clone instantly, so its earlier recovery points are lost without `keepPoints` */
  losesPoints?: boolean | undefined
  /** what applies to the VM only at its source */
  leftBehind: string[]
}

export type FailoverSettings = {
  /** Restart the VMs of a failed host on other hosts */
  enabled: boolean
  lostStorage?: LostStorageResponse | undefined
}

export type FailoverState = {
  /** Restart the VMs of a failed host on other hosts */
  enabled: boolean
  lostStorage?: LostStorageResponse | undefined
  hosts: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    responds: boolean
    /** Running VMs that restart on other hosts if this host fails */
    vms: number
    /** Its protected VMs that were interrupted by a failure */
    awaitingRestart: number
    /** What resets it when it cannot fence itself. A software watchdog depends on a working kernel */
    watchdog: 'hardware' | 'software' | null
    /** What ends its VMs before they fail over. The watchdog also applies when the BMC or the storage does not respond */
    fencing: 'bmc' | 'storage' | 'watchdog' | null
    /** How long other hosts wait before they restart its VMs; null when they do not */
    failoverSeconds: number | null
    /** Why its VMs are not protected, or were not restarted on other hosts */
    problem: string | null
  }>
}

/** failure domain: `disk` keeps the copies on different disks, `host` on different hosts */
export type FailureDomain = 'disk' | 'host'

export type FailurePreview = {
  /** Resource identifier (UUID) */
  hostId: string
  hostName: string
  /** Null for a standalone host */
  keepsQuorum: boolean | null
  /** Those that restart are in start order */
  vms: AffectedVm[]
}

export type FeedInstallRequest = {
  /** A version that the feed lists */
  version: string
  /** In a cluster, migrate VMs if possible; the others are shut down, and start again after the restart */
  moveVms?: boolean | undefined
  /** stop the VMs that do not shut down in time, instead of failing */
  force?: boolean | undefined
}

export type FenceMethod = 'scsi-reservation' | 'ceph-blocklist'

export type FieldChange = {
  /** dotted path, for example memoryMiB */
  field: string
  from: string | null
  to: string | null
  /** the field was set, but its values are not recorded: it may be a secret */
  hidden: boolean
}

export type FileRestore = {
  /** Resource identifier (UUID) */
  id: string
  /** Resource identifier (UUID) */
  hostId: string
  /** Resource identifier (UUID) */
  backupTargetId: string
  backupId: string
  vmName: string
  status: 'opening' | 'ready'
  fileSystems: BackupFileSystem[]
}

export type FileRestoreList = {
  items: FileRestore[]
  total: number
  nextPage?: string | undefined
}

/** `open`: in no security group; `logging`: only in groups that log; `pending`: not filtered yet; `blocked`: all traffic is dropped until the rules are loaded; `outdated`: its host cannot apply changes; `unsupported`: on a trunk; `unknown`: its host is not responding */
export type FilterStatus = 'open' | 'enforced' | 'logging' | 'pending' | 'blocked' | 'outdated' | 'unsupported' | 'unknown'

export type Firewall = {
  config: FirewallConfig
  state: {
    /** Why the config is not in effect; null when it is */
    problem: string | null
  }
}

export type FirewallConfig = {
  /** Networks that can reach the UI and the API, on ports 80 and 443; empty: all networks */
  sources: Array<string | string>
}

export type FirewallConfigInput = {
  /** Networks that can reach the UI and the API, on ports 80 and 443; empty: all networks */
  sources: string[]
}

export type FirewallUpdate = {
  config: FirewallConfigInput
  /** seconds after which the change is reverted unless it was confirmed */
  confirmWithinSeconds?: number | undefined
}

export type Firmware = 'uefi' | 'bios'

export type FloatingIp = {
  /** Resource identifier (UUID) */
  id: string
  address: string
  vmId: string | null
  /** instead of `vmId`: an address that adapters declare, such as a virtual address of keepalived */
  targetAddress?: string | undefined
}

export type Folder = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** absent in the default project */
  projectId?: string | undefined
  /** parent folder; null at the top level */
  parentId: string | null
  createdAt: string
  updatedAt: string
}

export type FolderCreate = {
  name: string
  /** by default the caller's only project, or the default project */
  projectId?: string | undefined
  /** parent folder; null at the top level */
  parentId?: string | null | undefined
}

export type FolderList = {
  items: Folder[]
  total: number
  nextPage?: string | undefined
}

export type FolderUpdate = {
  name?: string | undefined
  /** parent folder; null at the top level */
  parentId?: string | null | undefined
}

export type ForceQuorumPreview = {
  /** why quorum cannot be forced now */
  problem: string | null
  hosts: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    /** the cluster continues with it; the others must be powered off */
    responds: boolean
    since: string | null
    vms: Array<{
      /** Resource identifier (UUID) */
      id: string
      name: string
    }>
  }>
  warnings: string[]
}

export type FormerSite = {
  /** Resource identifier (UUID) */
  id: string
  /** made up from the id, if an earlier version has removed the site */
  name: string
  removedAt: string | null
  /** replications, standby VMs, their plans, and VMs that have failed over */
  dependents: ResourceRef[]
  /** a paired site that reports one of its hosts, which proves nothing */
  successorId: string | null
}

export type FormerSiteList = {
  items: FormerSite[]
}

export type Forward = {
  config: ForwardConfig
  state: ForwardState
}

export type ForwardConfig = {
  enabled: boolean
  /** A name or an address; a port given with it takes precedence */
  server: string
  /** 6514 is reserved for TLS: with `tcp` and `udp`, it becomes 514 */
  port: number
  /** `tls` when absent */
  protocol?: SyslogProtocol | undefined
  /** Entries of this severity and above are sent */
  priority: number
  /** CA certificates (PEM) that must have issued the certificate of the server; null: public CAs */
  ca: string | null
}

export type ForwardConfigInput = {
  enabled: boolean
  /** A name or an address; a port given with it takes precedence */
  server: string
  /** 6514 is reserved for TLS: with `tcp` and `udp`, it becomes 514 */
  port?: number | undefined
  /** `tls` when absent */
  protocol?: SyslogProtocol | undefined
  /** Entries of this severity and above are sent */
  priority?: number | undefined
  /** CA certificates (PEM) that must have issued the certificate of the server; null: public CAs */
  ca?: string | null | undefined
}

export type ForwardState = {
  status: 'off' | 'connecting' | 'connected' | 'waiting'
  since: string
  /** Entries sent since the service started */
  sent: number
  lastSentAt: string | null
  /** Lag behind the newest entry */
  behindSeconds: number | null
  lastError: {
    at: string
    message: string
  } | null
}

export type FoundHost = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  address: string
  port: number
  version: string
  model: string
  state: 'new' | 'ready' | 'cluster'
  clusterName: string | null
}

export type FoundTargets = {
  items: Array<{
    target: string
    portals: string[]
  }>
}

export type GetJoinCodeResponse = JoinCode | null

export type Grant = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: GrantConfig
  createdAt: string
  updatedAt: string
  state: {
    subject: ResourceRef
    role: string
    /** null for the installation */
    scope: ResourceRef | null
    /** names of the project and the folders that contain the scope */
    scopePath: string[]
    /** for a grant on a VM: its holder has no grant on the project of that VM, or on a folder in it */
    isOutsider?: boolean | undefined
  }
}

export type GrantConfig = {
  /** Resource identifier (UUID) */
  roleId: string
  user?: string | undefined
  /** Resource identifier (UUID) */
  userGroupId?: string | undefined
  /** Resource identifier (UUID) */
  tokenId?: string | undefined
  /** true instead of a project, folder or VM */
  installation?: boolean | undefined
  /** Resource identifier (UUID) */
  projectId?: string | undefined
  /** Resource identifier (UUID) */
  folderId?: string | undefined
  /** Resource identifier (UUID) */
  vmId?: string | undefined
  /** when it ends; never when absent or null */
  expiresAt?: string | null | undefined
}

export type GrantCreate = {
  /** id or name */
  roleId: string
  user?: string | undefined
  /** id or name */
  userGroupId?: string | undefined
  /** id or name */
  tokenId?: string | undefined
  /** true instead of a project, folder or VM */
  installation?: boolean | undefined
  /** id or name */
  projectId?: string | undefined
  /** id or name */
  folderId?: string | undefined
  /** id or name */
  vmId?: string | undefined
  /** when it ends; never when absent or null */
  expiresAt?: string | null | undefined
  /** generated by default */
  name?: string | undefined
}

export type GrantList = {
  items: Grant[]
  total: number
  nextPage?: string | undefined
}

export type GrantUpdate = {
  name?: string | undefined
  /** id or name */
  roleId?: string | undefined
  /** when it ends; never when absent or null */
  expiresAt?: string | null | undefined
}

export type Guest = {
  /** false when no guest agent responds; then nothing else is known */
  agent: boolean
  agentVersion: string | null
  system: string | null
  kernel: string | null
  hostName: string | null
  timeZone: string | null
  /** offset of the guest clock from the host clock; positive when ahead */
  clockOffsetSeconds: number | null
  interfaces: Array<{
    name: string
    mac: string | null
    addresses: string[]
  }>
  /** logged-in users */
  users: Array<{
    name: string
    since: string | null
  }>
  /** its file systems block writes until they are thawed */
  frozen: boolean
  fileSystems: Array<{
    mountPoint: string
    type: string
    totalBytes: number | null
    usedBytes: number | null
  }>
}

export type GuestAccess = {
  user?: string | undefined
  /** null for none */
  password?: string | null | undefined
  /** lines of authorized_keys, with or without options, or keys in the format of RFC 4716 */
  sshKeys?: string[] | undefined
}

export type GuestCommand = {
  /** a command line for the guest's shell, or a program with its arguments; runs as root */
  command: string | string[]
  /** standard input */
  input?: string | undefined
  timeoutSeconds?: number | undefined
}

export type GuestDisk = {
  /** id or name */
  diskId: string
}

export type GuestFreeze = {
  /** time after which they are thawed automatically */
  seconds?: number | undefined
}

export type GuestHealth = {
  agent: AgentStatus
  fullestFileSystem: {
    mountPoint: string
    usedPercent: number
  } | null
  /** positive when it is ahead of the host */
  clockOffsetSeconds: number | null
}

export type GuestNetwork = {
  addresses: Array<string | string>
  /** one for each IP version */
  gateways: Array<string | string>
  nameServers: Array<string | string>
}

export type GuestNetworkInput = {
  addresses: string[]
  /** one for each IP version */
  gateways?: Array<string | string> | undefined
  nameServers?: string[] | undefined
}

export type GuestOutput = {
  /** null when it was killed by a signal */
  exitCode: number | null
  stdout: string
  stderr: string
  /** the output was truncated */
  truncated: boolean
}

export type GuestPasswordChange = {
  user: string
  password: string
}

export type GuestShutdown = {
  /** Time for a VM to shut down, for each 32 GiB of its memory. In a power outage, and with the power button, the total for all VMs, which are then stopped */
  timeoutSeconds: number
}

export type GuestSshKeys = {
  user: string
  /** lines of authorized_keys, with or without options, or keys in the format of RFC 4716 */
  sshKeys: string[]
}

export type GuestType = 'linux' | 'windows' | 'other'

export type HardeningRule = 'requireSecondFactor' | 'requirePasswordForTokens' | 'refuseCommonPasswords' | 'requirePasswordChange' | 'disableAdminLogin' | 'refuseWeakSamlSignatures' | 'requireProviderSecondFactor' | 'strictTransportSecurity' | 'modernCiphersOnly'

export type Health = {
  status: 'ok' | 'degraded'
  version: string
}

export type HealthReport = {
  /** follows the checks alone */
  status: 'ok' | 'degraded'
  version: string
  /** why each check fails; null if it passes */
  checks: Record<string, string | null>
  workers: WorkerState[]
}

export type HeatMap = {
  /** of the first step, in Unix seconds */
  start: number
  stepSeconds: number
  /** those with the highest averages, highest first */
  items: HeatMapRow[]
  /** how many have data */
  total: number
}

export type HeatMapRow = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  average: number
  /** the average of each step; null without data */
  values: Array<number | null>
}

export type HeldLink = {
  seq: number
  /** hash of the record before; for the first, the id of the chain */
  previous: string
  /** SHA-256 of `previous`, a line feed, and `body` */
  hash: string
  /** a timeline entry, as JSON */
  body: string
  /** Resource identifier (UUID) */
  chainId: string
  /** Resource identifier (UUID) */
  hostId: string
}

export type HeldRecords = {
  links: HeldLink[]
  copies: Array<{
    /** Resource identifier (UUID) */
    chainId: string
    /** Resource identifier (UUID) */
    hostId: string
    since: string | null
    until: string
  }>
}

export type HeldSize = {
  cpus: number
  memoryMiB: number
}

export type Host = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: {
    hostName: string
  }
  state: {
    status: 'online' | 'offline' | 'shutting-down'
    /** on: no VM runs there, and none is created or started; entering: they are being shut down */
    maintenance: Maintenance
    role?: HostRole | undefined
    version: string
    kernel: string
    /** QEMU and libvirt versions */
    hypervisor: string
    /** KVM is available, possibly emulated */
    hardwareVirtualisation: boolean
    /** emulated: the host runs in an emulator, which emulates KVM too; VMs with UEFI firmware need hardwareVirtualisation: false there */
    virtualisation: Virtualisation
    /** runs from a CD or USB drive, in memory: all changes are lost at shutdown */
    live: boolean
    bootedAt: string | null
    addresses: string[]
    system: {
      vendor: string
      product: string
      serial: string
      firmware: string
    }
    cpu: {
      model: string
      sockets: number
      cores: number
      threads: number
      /** as the CPU reports it, such as 6 or 25 */
      family?: number | undefined
      /** width of physical addresses */
      addressBits?: number | undefined
      /** highest CPU level (x86-64-vN) that its VMs can use */
      level?: number | undefined
      /** CPUs of each NUMA node, such as `0-15,32-47` */
      nodes?: string[] | undefined
    }
    memoryBytes: number
    memory?: HostMemory | undefined
    disks: HostDiskSummary[]
    nics: HostNic[]
    usage: {
      cpuPercent: number
      memoryUsedBytes: number
      memoryReclaimed?: ReclaimedMemory | undefined
      loadAverage: number[]
    }
    vms: {
      total: number
      running: number
    }
  }
  createdAt: string
  updatedAt: string
}

export type HostActionRequest = {
  confirmName: string
  /** stop the VMs that do not shut down in time, instead of failing */
  force?: boolean | undefined
}

export type HostDisk = {
  /** persistent name, from /dev/disk/by-id if it has one there */
  id: string
  /** kernel name, which can change with each boot */
  path: string
  model: string
  serial: string
  sizeBytes: number
  transport: string | null
  rotational: boolean
  removable: boolean
  /** self-assessment of the disk (SMART) */
  health: 'good' | 'failing' | 'unknown'
  /** its contents as text; null when it is blank */
  contents: string | null
  /** paths of other disks in the same RAID or volume group, which may lose data when it is erased */
  partners?: string[] | undefined
  /** file system of a pool that is on it and not in use, for example from before an installation */
  formerPool: string | null
  /** another host, which has a pool on it: `formerPool` is null until the disk is released */
  poolOwner?: PoolOwner | undefined
  /** encrypted pool that is on it and not in use; `id` is `fileSystem` or `formerPool` of a new source */
  formerEncryptedPool?: EncryptedPool | undefined
  /** the same for a mirrored pool, of which it has one half */
  formerMirroredPool?: MirroredPool | undefined
  usedBy: {
    what: 'system' | 'pool' | 'other'
    pool: ResourceRef | null
    /** why it cannot be erased or used for another purpose */
    problem: string
  } | null
}

export type HostDiskSummary = {
  name: string
  model: string
  serial: string
  sizeBytes: number
  rotational: boolean
  transport: string | null
}

export type HostDisks = {
  items: HostDisk[]
}

export type HostExtension = {
  name: ExtensionName
  /** missing: the host has none for its version, so it must be uploaded; available: on the host, but not used; active: its programs can be run */
  state: 'missing' | 'available' | 'active'
  /** The version of the host that it belongs to */
  version: string | null
  sizeBytes: number | null
}

export type HostExtensions = {
  items: HostExtension[]
}

export type HostFailoverPreview = {
  /** the VMs that are on */
  vms: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    /** empty when other hosts can restart it */
    obstacles: Obstacle[]
  }>
}

export type HostIscsi = {
  /** Initiator name of this host, which storage systems must allow */
  initiatorName: string
  targets: IscsiTarget[]
}

export type HostKeyboard = {
  config: {
    /** Keyboard layout of the host’s console */
    layout: string
  }
  /** Available layouts */
  layouts: Array<{
    id: string
    name: string
  }>
}

export type HostLevel = {
  /** Feature level of the cluster, or of a standalone host */
  current: number
  /** Highest level that the running version supports */
  supported: number
  /** The host does not roll back below it. While it is lower than `supported`, the update is unconfirmed */
  confirmed: number
  /** Why the update cannot be confirmed now */
  obstacle?: string | undefined
}

export type HostLinkState = {
  name: string
  /** down: no link. failed: the settings cannot be applied. unconfigured: it has no entry for this host */
  status: 'active' | 'degraded' | 'down' | 'failed' | 'unconfigured'
  problem: string | null
  /** name of its bridge or interface on the host */
  device: string
}

export type HostList = {
  items: Host[]
  total: number
  nextPage?: string | undefined
}

export type HostMaintenancePreview = {
  phase: Maintenance
  /** number of VMs that cannot be live-migrated */
  shutdowns?: number | undefined
  /** the running VMs; in maintenance mode, those that were shut down for it */
  vms: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    /** moves: it is live-migrated; restarts: it is shut down, and starts on another host; stays: it is shut down until maintenance ends */
    outcome: 'moves' | 'restarts' | 'stays'
    /** the target host */
    hostName: string | null
    /** why it cannot be live-migrated */
    reason: string | null
    /** data that `copyDisks` has to copy to migrate it */
    localDiskBytes: number | null
    /** the pool that it is copied to */
    poolName: string | null
    /** what ties it to the host, with the remedies */
    obstacles?: Obstacle[] | undefined
  }>
  /** in maintenance mode, the VMs that it has migrated to other hosts, if any */
  evacuated?: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    /** its current host */
    hostName: string
    /** why `returnVms` leaves it there */
    reason: string | null
  }> | undefined
}

export type HostMemory = {
  /** the memory of its running VMs, with QEMU's overhead and caches */
  promisedMiB: number
  /** the part of it that cannot be overcommitted: huge pages, passthrough and minimums */
  fixedMiB: number
  /** what it may promise */
  budgetMiB: number
  /** null while the budget is not enforced */
  limitPercent: number | null
  /** what it keeps for itself, including cephMiB */
  reservedMiB: number
  /** for its Ceph daemons */
  cephMiB: number
  /** killed by the kernel for lack of memory in the last 24 hours */
  killedVms: KilledVm[]
  /** names of the VMs that must restart before KSM can run */
  ksmBlockedBy: string[]
}

export type HostMirror = {
  /** none: the host is installed on one disk */
  state: 'none' | 'healthy' | 'degraded' | 'rebuilding'
  /** Usable size */
  sizeBytes: number | null
  /** Minimum size of a replacement disk */
  neededBytes: number | null
  members: Array<{
    disk: string
    /** Empty when not reported */
    model: string
    /** Empty when not reported */
    serial: string
    state: 'active' | 'rebuilding' | 'failed'
  }>
  /** Number of missing members */
  missing: number
  /** Missing disks of the mirror */
  lost: Array<{
    disk: string
    /** Empty when not reported */
    model: string
    /** Empty when not reported */
    serial: string
  }>
  rebuild: {
    doneBytes: number
    totalBytes: number
    bytesPerSecond: number | null
  } | null
  /** Other disks of the host, while the mirror is degraded: possible replacements for the missing one */
  candidates: Array<{
    disk: string
    /** Empty when not reported */
    model: string
    /** Empty when not reported */
    serial: string
    sizeBytes: number
    removable: boolean
    /** Its contents as text; null: none */
    holds: string | null
    /** Why it cannot be used; null: it can */
    problem: string | null
  }>
  /** The task that is replacing a disk */
  taskId: string | null
}

export type HostNetwork = {
  name: string
  purposes: HostNetworkPurpose[]
  /** name of an uplink; null for the management uplink */
  uplink: string | null
  /** null or 0 for untagged traffic */
  vlan: number | null
  mtu: number
  subnet: string
  /** other subnets that hosts only reach through this network */
  routes?: HostNetworkRoute[] | undefined
  /** hosts that join later take the first free address */
  addressRange: {
    first: string
    last: string
  } | null
  hosts: Array<{
    /** Resource identifier (UUID) */
    hostId: string
    address: string
  }>
}

export type HostNetworkConfig = {
  uplinks: Uplink[]
  networks: HostNetwork[]
}

export type HostNetworkConfigInput = {
  uplinks?: UplinkInput[] | undefined
  networks?: HostNetworkInput[] | undefined
}

export type HostNetworkInput = {
  name: string
  purposes: HostNetworkPurpose[]
  /** name of an uplink; null for the management uplink */
  uplink?: string | null | undefined
  /** null or 0 for untagged traffic */
  vlan?: number | null | undefined
  mtu?: number | undefined
  subnet: string
  /** other subnets that hosts only reach through this network */
  routes?: HostNetworkRouteInput[] | undefined
  /** hosts that join later take the first free address */
  addressRange?: {
    first: string
    last: string
  } | null | undefined
  hosts: Array<{
    /** id or name */
    hostId: string
    address: string
  }>
}

export type HostNetworkOverview = {
  config: HostNetworkConfig
  /** in effect until it is confirmed or reverted */
  pending: HostNetworkConfig | null
  hosts: Array<{
    /** Resource identifier (UUID) */
    hostId: string
    hostName: string
    isWitness: boolean
    state: HostNetworkState | null
    /** why the state is unknown */
    problem: string | null
  }>
}

export type HostNetworkProbe = {
  network: string
  /** Resource identifier (UUID) */
  hostId: string
  /** the destination */
  address: string
  /** small-only: full-size packets are lost */
  result: 'ok' | 'small-only' | 'unreachable'
}

export type HostNetworkProbes = {
  probes: HostNetworkProbe[]
}

export type HostNetworkPurpose = 'storage' | 'migration' | 'cluster' | 'overlay'

export type HostNetworkRoute = {
  /** a subnet, or one address */
  destination: string
  /** a router in the subnet of the host network */
  gateway: string
}

export type HostNetworkRouteInput = {
  /** a subnet, or one address */
  destination: string
  /** a router in the subnet of the host network */
  gateway: string
}

export type HostNetworkState = {
  /** identifies the pending configuration that is in effect */
  trial: string | null
  interfaces: PhysicalInterface[]
  management: ManagementUplink
  uplinks: HostLinkState[]
  networks: HostLinkState[]
  /** to the hosts with which it shares a network for cluster or overlay traffic */
  paths: HostPath[]
}

export type HostNetworkTest = {
  probes: HostNetworkProbe[]
  /** empty when all packets arrived */
  findings: Array<{
    network: string | null
    /** the host whose link is at fault, if the results single it out */
    hostId: string | null
    message: string
  }>
}

export type HostNetworkTestRequest = {
  /** other machines in the subnets of host networks or behind their routes, such as the portals of a storage system */
  addresses?: string[] | undefined
}

export type HostNetworkUpdate = {
  config: HostNetworkConfigInput
  /** seconds after which the change is reverted unless it was confirmed */
  confirmWithinSeconds?: number | undefined
}

export type HostNic = {
  name: string
  mac: string
  driver: string
  speedMbps: number | null
  up: boolean
  addresses: string[]
}

export type HostNvme = {
  /** NQN of this host, which storage systems must allow */
  hostNqn: string
  subsystems: Array<{
    /** degraded: some portals are not connected; unknown: the host is not responding */
    status: 'connecting' | 'connected' | 'degraded' | 'disconnected' | 'unknown'
    /** Its namespaces, each once regardless of the number of paths */
    disks: string[]
    /** Why a portal is not connected */
    problem: string | null
    /** Resource identifier (UUID) */
    id: string
    name: string
  }>
}

export type HostPath = {
  /** Resource identifier (UUID) */
  hostId: string
  hostName: string
  /** null for the management network */
  network: string | null
  up: boolean
  /** empty on standby */
  carries: PathTraffic[]
}

export type HostRename = {
  hostName: string
  /** seconds after which the change is reverted unless it was confirmed */
  confirmWithinSeconds?: number | undefined
}

export type HostRestartCheck = {
  version: string
  obstacles: string[]
}

/** compute: runs VMs; witness: only votes, and has no VMs, pools or VM networks */
export type HostRole = 'compute' | 'witness'

export type HostSecurity = {
  secureBoot: 'on' | 'off' | 'setup' | 'unsupported'
  system: SignedSystem
  tpm: {
    version: string
    /** 4: boot loader; 7: Secure Boot and its keys; 11: parts of the kernel image */
    registers: Array<{
      index: number
      sha256: string
    }>
  } | null
  /** UEFI paths of the devices whose option ROMs ran at this boot; null: unknown, without a TPM event log */
  optionRoms?: string[] | null | undefined
  volumes: SystemVolume[]
  /** broken: the TPM did not unlock it at this boot; enroll the TPM again */
  tpmBinding: 'none' | 'working' | 'broken'
}

export type HostSelfTest = {
  /** The task of the self-test that is running */
  taskId: string | null
  /** Of the latest self-test; null before the first one */
  result: SelfTestResult | null
}

export type HostStorageAdapters = {
  adapters: StorageAdapter[]
  disks: AdapterDisk[]
}

export type HostTerminal = {
  /** only the host's console menu can change it */
  enabled: boolean
}

export type HostTime = {
  config: TimeConfig
  state: TimeState
}

export type HostUpdate = {
  running: string
  /** The running version has yet to become healthy; until then no other can be installed */
  isOnTrial: boolean
  other: OtherVersion | null
  /** The version that boots next */
  next: string
  /** An update that was received and verified, and can be installed */
  staged: StagedUpdate | null
  last: LastUpdate | null
  /** Absent on hosts whose version supports only level 1 */
  level?: HostLevel | undefined
}

export type HostUps = {
  config: UpsConfig
  state: UpsState
}

export type HostVolumeGroup = {
  name: string
  sizeBytes: number
  freeBytes: number
  /** paths of its disks and partitions */
  disks: string[]
  thinPools: Array<{
    name: string
    sizeBytes: number
    /** number of thin volumes in it */
    volumes: number
  }>
  /** number of volumes, not counting thin pools */
  otherVolumes: number
  /** it belongs to a pool of the type `shared-disk` */
  isSharedDisk?: boolean | undefined
  /** the other host that last used the group; no pool can be created in it until it is released */
  owner: {
    /** Resource identifier (UUID) */
    hostId: string
    /** null when unknown */
    hostName: string | null
    /** it is online, so the group cannot be released */
    isRunning: boolean
  } | null
  /** why no pool can be created in it */
  problem: string | null
}

export type HostVolumeGroups = {
  items: HostVolumeGroup[]
}

export type Image = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** absent in the default project */
  projectId?: string | undefined
  config: {
    description: string
  }
  state: {
    /** Resource identifier (UUID) */
    poolId: string
    /** all pools that have it, including copies for other hosts */
    poolIds?: string[] | undefined
    kind: ImageKind
    format: 'iso' | 'raw' | 'qcow2'
    /** size of the file */
    sizeBytes: number
    /** size of the virtual disk */
    virtualSizeBytes: number
    /** checksum of the uploaded file */
    sha256: string
    /** volume label of an ISO; absent when unknown */
    label?: string | undefined
    /** firmware types that can boot it; empty when it is not bootable, absent when unknown */
    bootFirmware?: Firmware[] | undefined
    usedBy: ResourceRef[]
    taskId: string | null
  }
  createdAt: string
  updatedAt: string
}

export type ImageCopy = {
  /** id or name */
  poolId: string
}

export type ImageImport = {
  name: string
  /** by default the caller's only project, or the default project */
  projectId?: string | undefined
  /** HTTPS or HTTP */
  url: string
  /** SHA-256 or SHA-512; by default, a checksum published next to the file is used. HTTP needs one of them */
  checksum?: string | undefined
  /** URL of a checksum list that includes the file */
  checksumUrl?: string | undefined
  /** by default, the pool "local" of the responding host */
  poolId?: string | undefined
  description?: string | undefined
}

export type ImageKind = 'iso' | 'disk'

export type ImageList = {
  items: Image[]
  total: number
  nextPage?: string | undefined
}

export type ImageUpdate = {
  name?: string | undefined
  description?: string | undefined
}

export type ImportFileDetails = {
  name: string
  sizeBytes: number
  /** text of a VMDK descriptor */
  descriptor?: string | undefined
  /** header of a sparse VMDK extent */
  sparse?: {
    format: 'sparse' | 'vmfsSparse' | 'seSparse'
    sectors: number
    minBytes: number
    isDirty: boolean
  } | undefined
  /** its data begins with a partition table */
  isPartitioned?: boolean | undefined
}

export type ImportPreview = {
  /** with invalid characters replaced */
  name: string
  description: string
  guestType: GuestType
  cpus: number
  sockets: number
  memoryMiB: number
  firmware: Firmware
  secureBoot: boolean
  tpm: boolean
  disks: Array<{
    /** null for an empty disk */
    file: string | null
    sizeBytes: number
    bus: DiskBus
  }>
  nics: Array<{
    /** name of the network it was connected to */
    network: string
    model: NicModel
  }>
  deploymentOptions: DeploymentOption[]
  /** the selected one */
  deploymentOption: string | null
  /** whether the source specifies them, and whether an existing VM already has them */
  identity: {
    macAddresses: 'absent' | 'free' | 'in-use'
    biosUuid: 'absent' | 'free' | 'in-use'
  }
  /** the files of its disks and CDs */
  neededFiles: string[]
  report: ImportReport
  /** present when it was read from an archive: send it instead of the archive to preview other choices */
  descriptor?: Descriptor | undefined
}

export type ImportPreviewRequest = {
  name?: string | undefined
  /** deployment option (size) of an appliance; by default, its own default */
  deploymentOption?: string | undefined
  cpus?: number | undefined
  memoryMiB?: number | undefined
  firmware?: Firmware | undefined
  guestType?: GuestType | undefined
  /** bus of all disks; by default, one that the guest has a driver for */
  diskBus?: DiskBus | undefined
  /** model of all adapters; by default, one that the guest has a driver for */
  nicModel?: NicModel | undefined
  /** maps each source network to a network; adapters in unmapped networks are not imported */
  networks?: Record<string, string> | undefined
  /** keep the MAC addresses; refused when another VM has one of them */
  keepMacAddresses?: boolean | undefined
  /** keep the BIOS UUID, and the serial numbers of the VM and its disks */
  keepBiosUuid?: boolean | undefined
  /** content of the .ovf file */
  ovf?: string | undefined
  /** content of the .vmx file */
  vmx?: string | undefined
  /** content of qemu-server.conf */
  proxmoxConfig?: string | undefined
  /** names of the accompanying files, so that the report can list missing ones */
  files?: string[] | undefined
  /** the same files in detail, so that snapshots and split disks can be checked */
  fileDetails?: ImportFileDetails[] | undefined
  /** a fully transferred upload that contains an OVA, a packed VMware folder or a Proxmox backup */
  uploadId?: string | undefined
  /** URL of an archive; it is only read up to its descriptor */
  url?: string | undefined
  /** the first 2 MiB of an archive, which may be compressed */
  head?: string | undefined
}

export type ImportReport = {
  /** what is unchanged */
  kept: string[]
  /** what changes, or is not imported */
  changed: string[]
  /** what to do in the guest, before the export or after the import */
  actions: string[]
  /** what prevents the import with these choices, or the guest from booting */
  problems: string[]
}

export type ImportWave = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: ImportWaveConfig
  state: {
    /** the host that copies, and on which the VMs start */
    hostId: string
    status: 'idle' | 'running' | 'failed' | 'complete'
    vms: WaveVm[]
  }
  createdAt: string
  updatedAt: string
}

export type ImportWaveConfig = {
  /** Resource identifier (UUID) */
  vmwareSourceId: string
  /** names or IDs in VMware (vm-42), in the order in which they are copied and started */
  vms: string[]
  /** other names for single VMs */
  renames: Array<{
    vm: string
    name: string
  }>
  /** the bus for all disks of single VMs, instead of the one that suits the guest OS */
  diskBuses?: Array<{
    vm: string
    bus: DiskBus
  }> | undefined
  /** what a cutover does without a current copy. cold: copies everything; instant: starts the VM at once; warm (preview): copies the changed blocks */
  method: 'cold' | 'instant' | 'warm'
  /** the time of day for copies, such as 22:00 to 06:00; cutovers do not wait for it */
  window: {
    from: string
    to: string
    timeZone: string
  } | null
  /** for all its VMs together */
  bandwidthMiBps: number | null
  /** VMs at a time; at most two for each ESXi host */
  concurrency: number
}

export type ImportWaveCreate = {
  name: string
  /** id or name */
  vmwareSourceId: string
  /** names or IDs in VMware (vm-42), in the order in which they are copied and started */
  vms: string[]
  /** other names for single VMs */
  renames?: Array<{
    vm: string
    name: string
  }> | undefined
  /** the bus for all disks of single VMs, instead of the one that suits the guest OS */
  diskBuses?: Array<{
    vm: string
    bus: DiskBus
  }> | undefined
  /** what a cutover does without a current copy. cold: copies everything; instant: starts the VM at once; warm (preview): copies the changed blocks */
  method?: 'cold' | 'instant' | 'warm' | undefined
  /** the time of day for copies, such as 22:00 to 06:00; cutovers do not wait for it */
  window?: {
    from: string
    to: string
    timeZone?: string | undefined
  } | null | undefined
  /** for all its VMs together */
  bandwidthMiBps?: number | null | undefined
  /** VMs at a time; at most two for each ESXi host */
  concurrency?: number | undefined
}

export type ImportWaveList = {
  items: ImportWave[]
  total: number
  nextPage?: string | undefined
}

export type ImportWaveUpdate = {
  /** names or IDs in VMware (vm-42), in the order in which they are copied and started */
  vms?: string[] | undefined
  /** other names for single VMs */
  renames?: Array<{
    vm: string
    name: string
  }> | undefined
  /** the bus for all disks of single VMs, instead of the one that suits the guest OS */
  diskBuses?: Array<{
    vm: string
    bus: DiskBus
  }> | undefined
  /** what a cutover does without a current copy. cold: copies everything; instant: starts the VM at once; warm (preview): copies the changed blocks */
  method?: 'cold' | 'instant' | 'warm' | undefined
  /** the time of day for copies, such as 22:00 to 06:00; cutovers do not wait for it */
  window?: {
    from: string
    to: string
    timeZone?: string | undefined
  } | null | undefined
  /** for all its VMs together */
  bandwidthMiBps?: number | null | undefined
  /** VMs at a time; at most two for each ESXi host */
  concurrency?: number | undefined
  name?: string | undefined
}

export type Installation = {
  /** This system runs from a medium or the network, and can be installed */
  live: boolean
  /** Resource identifier (UUID) */
  hostId: string
  version: string | null
  uefi: boolean
  tpm2: boolean
  /** Problems that do not prevent an installation, such as controllers without a driver */
  warnings?: string[] | undefined
  disks: InstallationDisk[]
  status: InstallationStatus
}

export type InstallationAnswers = {
  version: 1
  disks?: {
    system?: {
      /** the complete serial number */
      serial?: string | undefined
      path?: string | undefined
      /** the model; * matches any text */
      model?: string | undefined
      minSize?: string | number | undefined
      maxSize?: string | number | undefined
      /** allows a removable medium */
      removable?: boolean | undefined
    } | undefined
    mirror?: {
      /** the complete serial number */
      serial?: string | undefined
      path?: string | undefined
      /** the model; * matches any text */
      model?: string | undefined
      minSize?: string | number | undefined
      maxSize?: string | number | undefined
      /** allows a removable medium */
      removable?: boolean | undefined
    } | undefined
    wipe?: 'refuse' | 'repair' | 'keep-data' | 'wipe' | undefined
  } | undefined
  encryption?: {
    mode: 'none'
  } | {
    mode: 'tpm'
  } | {
    mode: 'passphrase'
    passphrase: string
  } | undefined
  network?: ManagementConfigInput | undefined
  hostName?: string | undefined
  /** One of us, us-intl, us-dvorak, gb, be, br, ca, hr, cz, dk, nl, ee, fi, fr, de, de-nodeadkeys, hu, is, it, jp, latam, lv, lt, no, pl, pt, ro, sk, si, es, se, ch-fr, ch, tr; other usual names such as de-latin1 or German are accepted */
  keyboard?: string | undefined
  timeZone?: string | undefined
  ntp?: {
    servers: string[]
  } | undefined
  administrator?: {
    password?: string | undefined
    passwordHash?: string | undefined
  } | undefined
  ssh?: 'none' | undefined
}

export type InstallationDisk = {
  path: string
  model: string
  serial: string
  sizeBytes: number
  transport: string | null
  rotational: boolean
  removable: boolean
  holds: 'nothing' | 'installation' | 'other'
  /** Its contents as text */
  contents: string
  /** The installation on it is encrypted */
  encrypted: boolean
  /** Values of disks.wipe that can lead to an installation */
  policies: Array<'refuse' | 'repair' | 'keep-data' | 'wipe'>
  /** Why it cannot be installed on; null: it can */
  unsuitable: string | null
}

export type InstallationPlan = {
  plan: {
    id: string
    mode: 'install' | 'repair' | 'reinstall'
    /** The value to send as "confirm" */
    disk: string
    /** The full plan as text */
    text: string
    steps: string[]
    /** Bytes that all steps copy and verify */
    bytes: number
  } | null
  refusals: Array<{
    code: string
    disk: string | null
    message: string
    remedy: string
  }>
}

export type InstallationRecoveryKey = {
  /** Shown once, and not stored */
  recoveryKey: string
}

export type InstallationRequest = {
  answers: InstallationAnswers
  /** Id of the plan that was shown; a different plan is refused */
  planId: string
  /** Path of the target disk, as named in the plan */
  confirm: string
}

export type InstallationStatus = {
  phase: 'idle'
} | {
  /** An installation is running on a console of this machine */
  phase: 'elsewhere'
} | {
  phase: 'running'
  disk: string
  /** Counts from 1; 0 means that it is about to begin */
  step: number
  steps: number
  /** What the step does */
  words: string
  doneBytes: number
  totalBytes: number
  taskId: string | null
} | {
  phase: 'failed'
  message: string
  /** The disk was modified and is not bootable */
  written: boolean
} | {
  phase: 'succeeded'
  disk: string
  version: string
  warnings: string[]
  /** A recovery key can be fetched, once */
  recoveryKey: boolean
}

export type InterfaceTuning = {
  config: TuningConfig
  state: {
    /** `current` has only the values that the driver can change */
    interfaces: TunableInterface[]
  }
}

export type Inventory = {
  collectedAt: string
  system: {
    /** Empty when not reported */
    vendor: string
    /** Empty when not reported */
    product: string
    /** Empty when not reported */
    serial: string
  }
  firmware: {
    kind: 'UEFI' | 'BIOS'
    /** Empty when not reported */
    vendor: string
    /** Empty when not reported */
    version: string
    /** Empty when not reported */
    date: string
  }
  board: {
    /** Empty when not reported */
    vendor: string
    /** Empty when not reported */
    product: string
    /** Empty when not reported */
    version: string
    /** Empty when not reported */
    serial: string
  } | null
  chassis: {
    /** Empty when not reported */
    vendor: string
    /** Empty when not reported */
    kind: string
    /** Empty when not reported */
    serial: string
  } | null
  bmc: {
    interface: string
    version: string
    /** Empty when not reported */
    firmware: string
  } | null
  processors: Processor[]
  /** Empty when not reported */
  microcode: string
  memory: {
    ecc: boolean | null
    modules: MemoryModule[]
  }
  pci: PciDevice[]
  /** Without hubs */
  usb: InventoryUsb[]
  nics: InventoryNic[]
  disks: InventoryDisk[]
  sensors: TemperatureSensor[]
}

export type InventoryDisk = {
  name: string
  /** Empty when not reported */
  model: string
  /** Empty when not reported */
  serial: string
  /** Empty when not reported */
  firmware: string
  sizeBytes: number
  rotational: boolean
  transport: string | null
  health: DiskHealth
}

export type InventoryNic = {
  name: string
  mac: string
  /** Empty when not reported */
  driver: string
  /** Empty when not reported */
  driverVersion: string
  /** Empty when not reported */
  firmware: string
  /** Empty when not reported */
  bus: string
  up: boolean
  speedMbps: number | null
}

export type InventoryUsb = {
  /** Where it is plugged in, such as 1-2.4 */
  port: string
  vendorId: string
  productId: string
  /** Empty when not reported */
  name: string
}

export type IscsiTarget = {
  /** Resource identifier (UUID) */
  id: string
  target: string
  /** Degraded: some portals are missing */
  state: 'connected' | 'degraded' | 'disconnected'
  portals: Array<{
    address: string
    connected: boolean
  }>
  /** CHAP user; null: none */
  user: string | null
  /** CHAP user of the target, with mutual CHAP */
  mutualUser?: string | undefined
  /** Its disks, as /dev/mapper/WWID, regardless of the number of paths */
  disks: string[]
  /** Why a portal is not connected */
  problem: string | null
}

export type JoinAdmission = {
  /** Resource identifier (UUID) */
  clusterId: string
  generation: number
  authority: {
    certificate: string
    key: string
  }
  endpoints: Array<{
    /** Resource identifier (UUID) */
    hostId: string
    url: string
  }>
}

export type JoinCode = {
  code: string
  validUntil: string | null
}

export type JoinInventory = {
  hostIds: string[]
  names: string[]
  macs: Record<string, string>
  bridged: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    vlan: number | null
    trunk?: string | undefined
    uplink?: string | undefined
  }>
  resources?: Record<string, {
    name: string
    poolId?: string | undefined
    usedBy?: string | undefined
  }> | undefined
  hostNetworks?: {
    uplinks: string[]
    subnets: string[]
  } | undefined
  schedules?: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    tags: string[]
    excludedVmIds: string[]
  }> | undefined
}

export type JoinOverview = {
  /** Resource identifier (UUID) */
  hostId: string
  hostName: string
  level: number
  levels: {
    current: number
    supported: number
  }
  version: string
  time: string
  inventory: JoinInventory
  role?: HostRole | undefined
  newName?: string | undefined
}

export type JoinPlan = {
  host: {
    /** Resource identifier (UUID) */
    id: string
    name: string
    version: string
    vms: number
  }
  changes: string[]
  obstacles: string[]
  /** reasons against the join that do not prevent it */
  warnings?: string[] | undefined
}

export type JoinPlanRequest = {
  address: string
  code: string
  role?: HostRole | undefined
  /** a new name for the joining host; by default, it keeps its name */
  hostName?: string | undefined
  joins?: boolean | undefined
}

export type JoinRequest = {
  address: string
  code: string
  role?: HostRole | undefined
  /** a new name for the joining host; by default, it keeps its name */
  hostName?: string | undefined
}

export type JoinedHost = {
  /** Resource identifier (UUID) */
  hostId: string
  name: string
}

export type KeepUnsafeDefaultRequest = {
  finding: UnsafeDefaultId
}

export type KernelConfig = {
  /** Kernel arguments, out of: nomodeset, pcie_aspm=off, pcie_port_pm=off, pci=noaer, pci=nommconf, pci=realloc=on, pci=realloc=off, intel_iommu=off, amd_iommu=off, initcall_blacklist=sysfb_init, intel_idle.max_cstate=1, processor.max_cstate=1, split_lock_detect=off, nvme_core.default_ps_max_latency_us=0, libata.force=noncq, mpt3sas.max_queue_depth=10000, usbcore.autosuspend=-1, reboot=pci */
  arguments: string[]
  /** Each as module.parameter=value */
  moduleOptions: string[]
  /** Modules that are not loaded automatically */
  blockedModules: string[]
}

export type KernelConfigInput = {
  /** Kernel arguments, out of: nomodeset, pcie_aspm=off, pcie_port_pm=off, pci=noaer, pci=nommconf, pci=realloc=on, pci=realloc=off, intel_iommu=off, amd_iommu=off, initcall_blacklist=sysfb_init, intel_idle.max_cstate=1, processor.max_cstate=1, split_lock_detect=off, nvme_core.default_ps_max_latency_us=0, libata.force=noncq, mpt3sas.max_queue_depth=10000, usbcore.autosuspend=-1, reboot=pci */
  arguments?: string[] | undefined
  /** Each as module.parameter=value */
  moduleOptions?: string[] | undefined
  /** Modules that are not loaded automatically */
  blockedModules?: string[] | undefined
}

export type KernelSettings = {
  config: KernelConfig
  state: {
    /** What the next boot tries, once */
    nextBoot: KernelConfig | null
    /** What this boot tries; it waits for its confirmation */
    pending: KernelConfig | null
    /** The command line of the running kernel */
    commandLine: string
    /** Settings that are not in effect */
    problems: string[]
  }
}

export type KernelUpdate = {
  config: KernelConfigInput
}

export type KeyStep = {
  step: 'trust' | 'use' | 'retire' | 'finish'
  authority: {
    certificate: string
    key: string
  }
}

export type KeyboardConfig = {
  /** One of us, us-intl, us-dvorak, gb, be, br, ca, hr, cz, dk, nl, ee, fi, fr, de, de-nodeadkeys, hu, is, it, jp, latam, lv, lt, no, pl, pt, ro, sk, si, es, se, ch-fr, ch, tr; other usual names such as de-latin1 or German are accepted */
  layout: string
}

export type KilledVm = {
  /** Resource identifier (UUID) */
  vmId: string
  name: string
  at: string
}

export type LastUpdate = {
  from: string
  to: string
  at: string
  requestor: string
  /** pending: the host has to be restarted, or is restarting; failed: the host rolled back automatically */
  outcome: 'pending' | 'succeeded' | 'failed'
  reason: string | null
}

export type Layer2Config = {
  type: 'layer2'
  description: string
  /** cannot be changed */
  mtu: number
}

export type LdapSettings = {
  enabled: boolean
  /** Users are found by sAMAccountName and userPrincipalName, or by uid */
  type: 'active-directory' | 'ldap'
  /** Tried in this order. `ldap://` uses StartTLS. */
  servers: string[]
  /** CA certificates (PEM) for the servers; null: public CAs */
  ca: string | null
  /** Account that searches the directory; empty for anonymous searches */
  bindDn: string
  /** Users are searched below it */
  baseDn: string
  /** Groups are searched below it; empty: below `baseDn` */
  groupBaseDn: string
  /** LDAP filter that users must also match, such as (objectClass=inetOrgPerson) */
  userFilter?: string | undefined
  /** Attribute that holds the name with which users log in, in place of those of `type` */
  loginAttribute?: string | undefined
  /** A user in several of these groups gets the most privileged role */
  groups: Array<{
    group: string
    role: 'administrator' | 'operator' | 'viewer' | 'none'
  }>
  /** Role of users who are in none of these groups; null: they cannot log in */
  otherwise: 'administrator' | 'operator' | 'viewer' | 'none' | null
  hasBindPassword: boolean
}

export type LdapUpdate = {
  enabled: boolean
  /** Users are found by sAMAccountName and userPrincipalName, or by uid */
  type: 'active-directory' | 'ldap'
  /** Tried in this order. `ldap://` uses StartTLS. */
  servers: string[]
  /** CA certificates (PEM) for the servers; null: public CAs */
  ca?: string | null | undefined
  /** Account that searches the directory; empty for anonymous searches */
  bindDn?: string | undefined
  /** Users are searched below it */
  baseDn: string
  /** Groups are searched below it; empty: below `baseDn` */
  groupBaseDn?: string | undefined
  /** LDAP filter that users must also match, such as (objectClass=inetOrgPerson) */
  userFilter?: string | undefined
  /** Attribute that holds the name with which users log in, in place of those of `type` */
  loginAttribute?: string | undefined
  /** A user in several of these groups gets the most privileged role */
  groups?: Array<{
    group: string
    role: 'administrator' | 'operator' | 'viewer' | 'none'
  }> | undefined
  /** Role of users who are in none of these groups; null: they cannot log in */
  otherwise?: 'administrator' | 'operator' | 'viewer' | 'none' | null | undefined
  /** Never returned; null keeps the stored one unless a server is added, or the CA or the account changes */
  bindPassword?: string | null | undefined
}

export type LdapUser = {
  dn: string
  fullName: string
  /** DNs, nested groups included */
  groups: string[]
  /** Null: the user cannot log in */
  role: Role | null
}

export type Lease = {
  mac: string
  address: string
  hostName: string | null
  expiresAt: string
}

export type LeaseList = {
  items: Lease[]
  total: number
  nextPage?: string | undefined
}

export type LevelObstacle = {
  /** Resource identifier (UUID) */
  hostId: string
  name: string
  /** update: its version does not support the level; confirmation: it can still roll back; join: it is joining the cluster */
  needs: 'update' | 'confirmation' | 'join'
}

export type ListCloudImagesResponse = {
  items: CloudImage[]
}

export type ListDiscoveredHostsResponse = {
  items: FoundHost[]
}

export type ListPoolsResponse = {
  items: Pool[]
  total: number
  nextPage?: string | undefined
}

export type ListZonesResponse = {
  items: Zone[]
}

export type LoadBalancer = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** in the uplink's subnet, or in one of the router's networks */
  address: string
  protocol: 'tcp' | 'udp'
  port: number
  /** of its backends; the default project when absent */
  projectId?: string | undefined
  /** VMs of that project in the router's networks with any of these tags are its backends */
  tags: string[]
  targetPort: number
  check: BackendCheck
  /** all connections from one address go to the same backend */
  sessionAffinity?: boolean | undefined
}

export type LoadBalancerBackend = {
  /** Resource identifier (UUID) */
  loadBalancerId: string
  /** Resource identifier (UUID) */
  vmId: string
  vmName: string
  address: string
  healthy: boolean
}

export type LogBoot = {
  id: string
  first: string
  last: string
}

export type LogEntry = {
  cursor: string
  at: string
  /** Severity: 0 emergency to 7 debug */
  priority: number
  message: string
  truncated: boolean
  identifier: string
  unit: string | null
  pid: number | null
  bootId: string
  fields: Record<string, string>
}

export type LogPage = {
  items: LogEntry[]
  nextPage?: string | undefined
  /** The search timed out */
  incomplete: boolean
}

export type LogSources = {
  units: string[]
  boots: LogBoot[]
}

export type LoginRequest = {
  username?: string | undefined
  password: string
  /** From an authenticator app, or a recovery code */
  code?: string | undefined
  passkey?: PasskeyAssertion | undefined
  /** After an error with `details.newPasswordRequired` */
  newPassword?: string | undefined
}

export type Loss = {
  kind: LossKind
  resource: ResourceRef
  /** what would be lost, as a sentence */
  message: string
}

export type LossDetails = {
  /** at most 100, and only of resources that the caller can see */
  losses: Loss[]
  total: number
  /** as `acceptLoss`, it accepts these losses and no others */
  ticket: string
}

export type LossKind = 'backup' | 'filter' | 'encryption' | 'failover' | 'replica' | 'data' | 'uptime'

export type LostHostRemoval = {
  confirmName: string
  /** give its VMs on shared storage to other hosts, where they are off; false for a host that still runs them as a standalone host. VMs that are deleted are the loss `data` */
  recoverVms?: boolean | undefined
}

/** For VMs whose host has lost a shared pool that another host reaches. `conservative` (the default) restarts them there, and resets their host for that only if it has no working VMs left. `aggressive` also resets a host that has. */
export type LostStorageResponse = 'conservative' | 'aggressive' | 'disabled'

export type LvmThinSource = {
  type: 'lvm-thin'
  /** names in /dev/disk/by-id of the disks for a new volume group */
  disks?: string[] | undefined
  /** an existing volume group, instead of disks */
  group?: string | undefined
  /** an existing thin pool in that group; by default, one is created in the free space */
  thinPool?: string | undefined
  /** its disks are encrypted with LUKS2; requires `passphrase` */
  encrypted?: true | undefined
  /** each pair of disks holds the same data (RAID 1) */
  mirrored?: true | undefined
  /** an existing encrypted or mirrored pool on the disks, to reuse it with its contents */
  formerPool?: string | undefined
}

export type Machine = {
  mac: string
  status: MachineStatus
  hostName: string | null
  uuid: string
  serial: string
  manufacturer: string
  product: string
  asset: string
  /** Address of its last request */
  address: string | null
  /** Time of its last request; null: none */
  askedAt: string | null
  /** When it entered this status */
  changedAt: string
  /** Progress of its installation */
  percent: number | null
  message: string | null
}

export type MachineList = {
  items: Machine[]
  total: number
  nextPage?: string | undefined
}

export type MachineStatus = 'asked' | 'assigned' | 'installing' | 'installed' | 'failed'

export type Maintenance = 'off' | 'entering' | 'on'

export type ManagementConfig = {
  method: 'dhcp'
  /** default: the first network interface with a link */
  card?: string | undefined
  bond?: {
    /** 802.3ad: the switch groups the ports by LACP; active-backup and balance-slb: it does not group them. balance-xor is an older name of balance-slb */
    mode: 'active-backup' | '802.3ad' | 'balance-slb' | 'balance-xor'
    cards: string[]
  } | undefined
  vlan?: number | undefined
} | {
  method: 'static'
  /** default: the first network interface with a link */
  card?: string | undefined
  bond?: {
    /** 802.3ad: the switch groups the ports by LACP; active-backup and balance-slb: it does not group them. balance-xor is an older name of balance-slb */
    mode: 'active-backup' | '802.3ad' | 'balance-slb' | 'balance-xor'
    cards: string[]
  } | undefined
  vlan?: number | undefined
  addresses: Array<string | string>
  gateway?: string | undefined
  gateway6?: string | undefined
  dns: Array<string | string>
}

export type ManagementConfigInput = {
  method: 'dhcp'
  /** default: the first network interface with a link */
  card?: string | undefined
  bond?: {
    /** 802.3ad: the switch groups the ports by LACP; active-backup and balance-slb: it does not group them. balance-xor is an older name of balance-slb */
    mode: 'active-backup' | '802.3ad' | 'balance-slb' | 'balance-xor'
    cards: string[]
  } | undefined
  vlan?: number | undefined
} | {
  method: 'static'
  /** default: the first network interface with a link */
  card?: string | undefined
  bond?: {
    /** 802.3ad: the switch groups the ports by LACP; active-backup and balance-slb: it does not group them. balance-xor is an older name of balance-slb */
    mode: 'active-backup' | '802.3ad' | 'balance-slb' | 'balance-xor'
    cards: string[]
  } | undefined
  vlan?: number | undefined
  addresses: string[]
  gateway?: string | undefined
  gateway6?: string | undefined
  dns?: string[] | undefined
}

export type ManagementNetwork = {
  config: ManagementConfig
  state: {
    problem: string | null
  }
}

export type ManagementNetworkUpdate = {
  config: ManagementConfigInput
  /** seconds after which the change is reverted unless it was confirmed */
  confirmWithinSeconds?: number | undefined
}

export type ManagementUplink = {
  interfaces: string[]
  bondMode: UplinkBondMode | null
  vlan: number | null
  /** IPv4, with prefix length */
  addresses: string[]
  /** down: no link. failed: the settings cannot be applied. unconfigured: it has no entry for this host */
  status?: 'active' | 'degraded' | 'down' | 'failed' | 'unconfigured' | undefined
  problem?: string | null | undefined
}

export type MapHost = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  status: 'online' | 'offline' | 'shutting-down'
  maintenance: Maintenance
  threads: number
  cpuPercent: number
  memoryBytes: number
  memoryUsedBytes: number
  /** Without templates */
  vms: MapVm[]
}

export type MapVm = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  power: PowerState
  cpus: number
  memoryMiB: number
  cpuPercent: number | null
  /** High availability restarts it on another host */
  protected: boolean
  /** A task is working on it */
  busy: boolean
  /** The pools of its disks */
  poolIds: string[]
  networkIds: string[]
}

export type MemberAddress = {
  /** the IPv4 address that the host has now */
  address: string
}

export type MemberKeyStatus = {
  /** end of the last complete rotation */
  rotatedAt: string | null
  /** a rotation has begun and not ended: earlier keys may still be valid */
  incomplete: boolean
  /** of the rotation in progress */
  taskId: string | null
  /** it has quorum, votes if it should, and has recently renewed its lease */
  ready: boolean
}

export type MemberStatus = 'joining' | 'online' | 'unreachable' | 'leaving'

export type MemoryErrors = {
  label: string
  corrected: number
  uncorrected: number
}

export type MemoryModule = {
  /** Empty when not reported */
  slot: string
  /** Empty when not reported */
  bank: string
  /** null: the slot is empty */
  sizeBytes: number | null
  /** Empty when not reported */
  type: string
  speedMts: number | null
  /** Empty when not reported */
  manufacturer: string
  /** Empty when not reported */
  partNumber: string
  /** Empty when not reported */
  serial: string
}

export type MemorySettings = {
  /** of its memory for VMs that a host may promise, 100 by default; null only raises an alert above 100 */
  limitPercent: number | null
  /** merge identical pages of VMs in the default project when memory is short */
  ksm: boolean
  /** take memory that guests can spare when memory is short */
  ballooning: boolean
}

export type MemorySettingsUpdate = {
  /** of its memory for VMs that a host may promise, 100 by default; null only raises an alert above 100 */
  limitPercent?: number | null | undefined
  /** merge identical pages of VMs in the default project when memory is short */
  ksm?: boolean | undefined
  /** take memory that guests can spare when memory is short */
  ballooning?: boolean | undefined
}

export type Metered = {
  cpu: number
  memory: number
  storage: number
  snapshots: number
  addresses: number
}

export type Metrics = {
  timestamps: number[]
  series: Record<string, Array<number | null>>
}

export type MigrationSettings = {
  /** concurrent migrations from each host; further ones are queued */
  maxOutgoing: number
  /** concurrent migrations to each host; further ones are queued */
  maxIncoming: number
  /** limit for each migration, for memory and disks together; 0 for none */
  bandwidthMiBPerSecond: number
}

export type MigrationSettingsUpdate = {
  /** concurrent migrations from each host; further ones are queued */
  maxOutgoing?: number | undefined
  /** concurrent migrations to each host; further ones are queued */
  maxIncoming?: number | undefined
  /** limit for each migration, for memory and disks together; 0 for none */
  bandwidthMiBPerSecond?: number | undefined
}

export type MirroredPool = {
  type: 'disk' | 'lvm-thin'
  id: string
  encrypted: boolean
}

export type MonthlyUsage = {
  /** in UTC */
  month: string
  /** Resource identifier (UUID) */
  projectId: string
  projectName: string
  /** in the units of the prices: CPU hours, GiB hours, GiB months, and so on */
  quantities: Metered
  costs: Metered
  total: number
  currency: string
}

export type NatConfig = {
  type: 'nat'
  description: string
  /** for example 10.77.0.0/24; the first address is the gateway */
  subnet: string
  dhcp: {
    rangeStart: string
    rangeEnd: string
  } | null
  /** sent by DHCP; the host itself when empty */
  dnsServers: string[]
  /** the DNS domain of guests, sent by DHCP */
  domain?: string | undefined
  /** further domains in which guests look up short names, sent by DHCP */
  searchDomains?: string[] | undefined
  /** for network boot: a file on `bootServer`, or a URL */
  bootFile?: string | undefined
  /** the TFTP server that has `bootFile` */
  bootServer?: string | undefined
}

export type Network = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** absent in the default project */
  projectId?: string | undefined
  config: NetworkConfig
  state: {
    status: 'active' | 'degraded' | 'down'
    bridge: string
    gateway: string | null
    leases: number
    /** VM network adapters on it */
    usedBy: number
    problem: string | null
    /** created at first boot; cannot be deleted */
    builtIn: boolean
    /** the only host that has it; absent when all do */
    hostId?: string | undefined
  }
  createdAt: string
  updatedAt: string
}

export type NetworkAdapter = {
  /** Resource identifier (UUID) */
  id: string
  /** Resource identifier (UUID) */
  vmId: string
  vmName: string
  /** Resource identifier (UUID) */
  hostId: string
  /** Resource identifier (UUID) */
  networkId: string
  mac: string
  /** by which rules recognise it as a member of its groups */
  addresses: string[]
  /** declared addresses that belong to something else; absent when there are none */
  ignoredAddresses?: Array<{
    address: string
    reason: string
  }> | undefined
  /** true when it has that exception: by its setting, or because it is from an earlier version */
  allowsMacSpoofing?: boolean | undefined
  /** what its guest was not allowed to use in the last five minutes; absent when there is none */
  blockedAddresses?: Array<{
    address: string
    reason: string
  }> | undefined
  securityGroupIds: string[]
  connected: boolean
  /** whether its VM is; null when that is unknown */
  running: boolean | null
  status: FilterStatus
}

export type NetworkAdapterList = {
  items: NetworkAdapter[]
  total: number
  nextPage?: string | undefined
}

export type NetworkBoot = {
  config: PxeConfig
  state: PxeState
}

export type NetworkConfig = BridgedConfig | NatConfig | OverlayConfig | Layer2Config

export type NetworkCreate = {
  name: string
  /** by default the caller's only project, or the default project */
  projectId?: string | undefined
  config: {
    type: 'bridged'
    description?: string | undefined
    /** 1 to 4094; null or 0 for untagged. 4095 and lists such as `10,20` are taken as `trunk` */
    vlan?: number | string | null | undefined
    /** VLANs that guests tag on their own: `all`, or a list such as `10,20-30`, in which 0 is untagged */
    trunk?: string | null | undefined
    /** name of an uplink of the hosts; absent for the management uplink */
    uplink?: string | null | undefined
  } | {
    type: 'nat'
    description?: string | undefined
    /** for example 10.77.0.0/24; the first address is the gateway */
    subnet: string
    dhcp: {
      rangeStart: string
      rangeEnd: string
    } | null
    /** sent by DHCP; the host itself when empty */
    dnsServers?: string[] | undefined
    /** the DNS domain of guests, sent by DHCP */
    domain?: string | undefined
    /** further domains in which guests look up short names, sent by DHCP */
    searchDomains?: string[] | undefined
    /** for network boot: a file on `bootServer`, or a URL */
    bootFile?: string | undefined
    /** the TFTP server that has `bootFile` */
    bootServer?: string | undefined
  } | {
    type: 'overlay'
    description?: string | undefined
    /** private or public, between /17 and /29 */
    subnet: string
    /** the first address of the subnet when absent */
    gateway?: string | undefined
    /** a /64 prefix, from which DHCPv6 assigns an address to each adapter */
    subnet6?: string | undefined
    /** sent by DHCP; the host of the VM when empty */
    dnsServers?: string[] | undefined
    /** the DNS domain of guests, sent by DHCP */
    domain?: string | undefined
    /** further domains in which guests look up short names, sent by DHCP */
    searchDomains?: string[] | undefined
    /** for network boot: a file on `bootServer`, or a URL */
    bootFile?: string | undefined
    /** the TFTP server that has `bootFile` */
    bootServer?: string | undefined
    /** 1342 when absent; cannot be changed */
    mtu?: number | undefined
  } | {
    type: 'layer2'
    description?: string | undefined
    /** cannot be changed */
    mtu?: number | undefined
  }
}

export type NetworkList = {
  items: Network[]
  total: number
  nextPage?: string | undefined
}

export type NetworkTrace = {
  verdict: 'passes' | 'blocked' | 'unknown'
  steps: NetworkTraceStep[]
}

export type NetworkTraceStep = {
  title: string
  verdict: 'passes' | 'blocked' | 'unknown'
  text: string
  securityGroupId: string | null
  /** the rule that allows or denies the connection */
  ruleId: string | null
}

export type NetworkUpdate = {
  name?: string | undefined
  config?: {
    type: 'bridged'
    description?: string | undefined
    /** 1 to 4094; null or 0 for untagged. 4095 and lists such as `10,20` are taken as `trunk` */
    vlan?: number | string | null | undefined
    /** VLANs that guests tag on their own: `all`, or a list such as `10,20-30`, in which 0 is untagged */
    trunk?: string | null | undefined
    /** name of an uplink of the hosts; absent for the management uplink */
    uplink?: string | null | undefined
  } | {
    type: 'nat'
    description?: string | undefined
    /** for example 10.77.0.0/24; the first address is the gateway */
    subnet: string
    dhcp: {
      rangeStart: string
      rangeEnd: string
    } | null
    /** sent by DHCP; the host itself when empty */
    dnsServers?: string[] | undefined
    /** the DNS domain of guests, sent by DHCP */
    domain?: string | undefined
    /** further domains in which guests look up short names, sent by DHCP */
    searchDomains?: string[] | undefined
    /** for network boot: a file on `bootServer`, or a URL */
    bootFile?: string | undefined
    /** the TFTP server that has `bootFile` */
    bootServer?: string | undefined
  } | {
    type: 'overlay'
    description?: string | undefined
    /** private or public, between /17 and /29 */
    subnet: string
    /** the first address of the subnet when absent */
    gateway?: string | undefined
    /** a /64 prefix, from which DHCPv6 assigns an address to each adapter */
    subnet6?: string | undefined
    /** sent by DHCP; the host of the VM when empty */
    dnsServers?: string[] | undefined
    /** the DNS domain of guests, sent by DHCP */
    domain?: string | undefined
    /** further domains in which guests look up short names, sent by DHCP */
    searchDomains?: string[] | undefined
    /** for network boot: a file on `bootServer`, or a URL */
    bootFile?: string | undefined
    /** the TFTP server that has `bootFile` */
    bootServer?: string | undefined
    /** 1342 when absent; cannot be changed */
    mtu?: number | undefined
  } | {
    type: 'layer2'
    description?: string | undefined
    /** cannot be changed */
    mtu?: number | undefined
  } | undefined
}

export type NewDisk = {
  /** ignored: a new device gets a new id */
  id?: string | undefined
  /** unique among the disks, or the network adapters, of its VM; can be used instead of its id */
  name?: string | undefined
  /** existing volume to attach; size, pool, provisioning and image must match it if they are given */
  volumeId?: string | undefined
  /** required for a new volume */
  sizeGiB?: number | undefined
  /** disk image to copy into the new volume */
  sourceImageId?: string | null | undefined
  /** alias of `sourceImageId` */
  imageId?: string | null | undefined
  /** pool for the new volume; when absent, that of the first disk. The first disk gets a shared pool while high availability is on, and else local storage */
  poolId?: string | undefined
  /** how the new volume takes space; thin when absent */
  provisioning?: Provisioning | undefined
  bus?: DiskBus | undefined
  /** the serial number that the guest sees; a new disk gets a new one, unless an import keeps it */
  serial?: string | undefined
  /** true when its volume was not created for this VM; such a volume is kept when the VM is deleted */
  attached?: boolean | undefined
  limits?: DiskLimits | undefined
}

export type NewNic = {
  /** ignored: a new device gets a new id */
  id?: string | undefined
  /** unique among the disks, or the network adapters, of its VM; can be used instead of its id */
  name?: string | undefined
  /** id or name */
  networkId: string
  mac?: string | undefined
  model?: NicModel | undefined
  /** false when its cable is unplugged */
  connected?: boolean | undefined
  /** IP addresses and subnets by which security groups recognise it. In a group, it can use no others; in an overlay network, they are allowed beside the assigned one */
  addresses?: string[] | undefined
  /** the IPv4 address that DHCP assigns to it in an overlay network; the first free one when absent */
  fixedAddress?: string | undefined
  /** its guest can use further MAC addresses, and advertise IPv6 routes in an overlay network. It can never use the addresses of another project */
  allowMacSpoofing?: boolean | undefined
  /** the slot after which Linux names the interface, such as 192 for ens192; only an import sets it */
  pciSlot?: number | undefined
}

export type NfsBackupLocation = {
  type: 'nfs'
  /** Name or address of the server, or the whole export as in `nas.example:/srv/vms` */
  server: string
  /** Exported directory, unless `server` includes it */
  path?: string | undefined
  /** NFS 4 by default. With 3, hosts do not see the locks of other hosts */
  version?: '3' | '4' | undefined
  /** of the repository, directly in the export */
  directory: string
}

export type NfsBackupLocationInput = {
  type: 'nfs'
  /** Name or address of the server, or the whole export as in `nas.example:/srv/vms` */
  server: string
  /** Exported directory, unless `server` includes it */
  path?: string | undefined
  /** NFS 4 by default. With 3, hosts do not see the locks of other hosts */
  version?: '3' | '4' | undefined
  /** of the repository, directly in the export */
  directory?: string | undefined
}

export type NfsSource = {
  type: 'nfs'
  /** Name or address of the server, or the whole export as in `nas.example:/srv/vms` */
  server: string
  /** Exported directory, unless `server` includes it */
  path?: string | undefined
  /** NFS 4 by default. With 3, hosts do not see the locks of other hosts */
  version?: '3' | '4' | undefined
}

export type NfsSourceInput = {
  type: 'nfs'
  /** Name or address of the server, or the whole export as in `nas.example:/srv/vms` */
  server: string
  /** Exported directory, unless `server` includes it */
  path?: string | undefined
  /** NFS 4 by default. With 3, hosts do not see the locks of other hosts */
  version?: '3' | '4' | undefined
}

export type NicModel = 'virtio' | 'e1000e' | 'e1000' | 'vmxnet3'

export type NotificationChannel = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: {
    type: ChannelType
    enabled: boolean
    minSeverity: Severity
    /** only alerts of VMs with any of these tags; empty for all alerts */
    tags: string[]
    tagProjects?: tagProjects | undefined
    sendResolved: boolean
    email: EmailSettings | null
    /** of a heartbeat */
    intervalSeconds: number
    /** connect through the HTTP proxy, if one is configured */
    useProxy: boolean
    /** CA certificates (PEM); null for the public CAs */
    ca: string | null
    /** base of links in messages; null for the sending host */
    uiUrl: string | null
    /** replaces the standard body of a webhook */
    template?: WebhookTemplate | null | undefined
    /** the ID of a Telegram chat */
    chat?: string | undefined
  }
  state: {
    status: 'disabled' | 'unused' | 'healthy' | 'failing'
    /** host and port that messages go to */
    server: string
    hasSecret: boolean
    hasHeaders: boolean
    /** the host that sends the next message */
    senderHostId: string
    /** tests and heartbeats are not recorded */
    lastSentAt: string | null
    failure: DeliveryFailure | null
  }
  createdAt: string
  updatedAt: string
}

export type NotificationChannelCreate = {
  name: string
  type: ChannelType
  enabled?: boolean | undefined
  minSeverity?: Severity | undefined
  /** only alerts of VMs with any of these tags; empty for all alerts */
  tags?: string[] | undefined
  tagProjects?: tagProjectsInput | undefined
  sendResolved?: boolean | undefined
  email?: EmailSettings | null | undefined
  /** of a heartbeat */
  intervalSeconds?: number | undefined
  /** connect through the HTTP proxy, if one is configured */
  useProxy?: boolean | undefined
  /** CA certificates (PEM); null for the public CAs */
  ca?: string | null | undefined
  /** base of links in messages; null for the sending host */
  uiUrl?: string | null | undefined
  /** replaces the standard body of a webhook */
  template?: WebhookTemplate | null | undefined
  /** the ID of a Telegram chat */
  chat?: string | undefined
  /** additional headers of a webhook, one "Name: value" on each line */
  headers?: string | undefined
  /** required for all types except `email`, `pagerduty` and `telegram` */
  url?: string | null | undefined
  /** SMTP password or client secret, signing secret of a webhook, or the key or token of the provider */
  secret?: string | undefined
}

export type NotificationChannelList = {
  items: NotificationChannel[]
  total: number
  nextPage?: string | undefined
}

export type NotificationChannelUpdate = {
  name?: string | undefined
  enabled?: boolean | undefined
  minSeverity?: Severity | undefined
  /** only alerts of VMs with any of these tags; empty for all alerts */
  tags?: string[] | undefined
  tagProjects?: tagProjectsInput | undefined
  sendResolved?: boolean | undefined
  email?: EmailSettings | null | undefined
  /** of a heartbeat */
  intervalSeconds?: number | undefined
  /** connect through the HTTP proxy, if one is configured */
  useProxy?: boolean | undefined
  /** CA certificates (PEM); null for the public CAs */
  ca?: string | null | undefined
  /** base of links in messages; null for the sending host */
  uiUrl?: string | null | undefined
  /** replaces the standard body of a webhook */
  template?: WebhookTemplate | null | undefined
  /** the ID of a Telegram chat */
  chat?: string | undefined
  /** required for all types except `email`, `pagerduty` and `telegram` */
  url?: string | null | undefined
  /** SMTP password or client secret, signing secret of a webhook, or the key or token of the provider */
  secret?: string | undefined
  /** additional headers of a webhook, one "Name: value" on each line */
  headers?: string | undefined
}

export type NvmeDiscovery = {
  items: Array<{
    nqn: string
    portals: string[]
  }>
}

export type NvmeDiscoveryRequest = {
  /** Name or address of the discovery service. Without a port, 8009 and 4420 are tried */
  address: string
}

export type NvmeSubsystem = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: NvmeSubsystemConfig
  state: {
    hosts: Array<{
      /** degraded: some portals are not connected; unknown: the host is not responding */
      status: 'connecting' | 'connected' | 'degraded' | 'disconnected' | 'unknown'
      /** Its namespaces, each once regardless of the number of paths */
      disks: string[]
      /** Why a portal is not connected */
      problem: string | null
      /** Resource identifier (UUID) */
      hostId: string
      hostName: string
    }>
  }
  createdAt: string
  updatedAt: string
}

export type NvmeSubsystemConfig = {
  /** NVMe qualified name of the subsystem */
  nqn: string
  /** Each is a path to the same namespaces */
  portals: string[]
}

export type NvmeSubsystemCreate = {
  /** NVMe qualified name of the subsystem */
  nqn: string
  /** Each is a path to the same namespaces */
  portals: string[]
  name: string
}

export type NvmeSubsystemList = {
  items: NvmeSubsystem[]
  total: number
  nextPage?: string | undefined
}

export type NvmeSubsystemUpdate = {
  name?: string | undefined
  /** Each is a path to the same namespaces */
  portals?: string[] | undefined
}

export type Obstacle = {
  /** the reason, for example local_disk. Later versions add codes */
  code: string
  /** blocks: the action is refused; copy: a migration has to copy the resources, and a failover is not possible; shutdown: the VM has to be shut down to migrate */
  effect: 'blocks' | 'copy' | 'shutdown'
  /** a sentence that does not name the VM, so that VMs can be grouped by it */
  message: string
  /** the VM that the remedy changes */
  vmId?: string | undefined
  /** what causes it, and what the remedy applies to */
  resources: ResourceRef[]
  /** move-disks, change-network: to a shared pool or network; inspect: see the resources */
  remedy: 'eject-iso' | 'move-disks' | 'delete-snapshots' | 'change-network' | 'resume' | 'edit-hardware' | 'inspect' | null
}

export type OtherVersion = {
  version: string
  /** ready: known good; on-trial: has to pass its health check when it boots; failed: did not become healthy, and boots again only when it is selected */
  state: 'ready' | 'on-trial' | 'failed'
  /** Boot attempts that are left to become healthy */
  triesLeft: number | null
  /** Why it cannot be selected: it is below the confirmed level */
  obstacle?: string | undefined
}

export type OtherVolume = {
  name: string
  sizeBytes: number
  /** why it cannot be imported now */
  problem: string | null
}

export type OtherVolumeList = {
  items: OtherVolume[]
}

export type OutdatedDiskUse = {
  /** everything that was written since the disk failed is lost */
  acceptLoss?: true | undefined
}

export type OverlayConfig = {
  type: 'overlay'
  description: string
  /** private or public, between /17 and /29 */
  subnet: string
  /** the first address of the subnet when absent */
  gateway?: string | undefined
  /** a /64 prefix, from which DHCPv6 assigns an address to each adapter */
  subnet6?: string | undefined
  /** sent by DHCP; the host of the VM when empty */
  dnsServers: string[]
  /** the DNS domain of guests, sent by DHCP */
  domain?: string | undefined
  /** further domains in which guests look up short names, sent by DHCP */
  searchDomains?: string[] | undefined
  /** for network boot: a file on `bootServer`, or a URL */
  bootFile?: string | undefined
  /** the TFTP server that has `bootFile` */
  bootServer?: string | undefined
  /** 1342 when absent; cannot be changed */
  mtu?: number | undefined
}

export type OwnPermissions = {
  permissions: Array<'public' | 'self' | 'vms:read' | 'vms:write' | 'vms:power' | 'vms:console' | 'vms:purge' | 'storage:read' | 'storage:write' | 'volumes:write' | 'networks:read' | 'networks:write' | 'backups:read' | 'backups:write' | 'backups:restore' | 'projects:read' | 'hosts:read' | 'hosts:power' | 'tasks:read' | 'tasks:write' | 'events:read' | 'audit:read' | 'logs:read' | 'settings:read' | 'settings:write'>
}

export type PairingRequest = {
  intent: 'add' | 'join'
  nonce: string
  fingerprint: string
  port: number
  /** Resource identifier (UUID) */
  id: string
  name: string
  proof: string
}

export type PairingResponse = {
  proof: string
  token: string
  /** Resource identifier (UUID) */
  id: string
  name: string
}

export type PairingToken = {
  token: string
}

export type PasskeyAssertion = {
  id: string
  clientDataJSON: string
  authenticatorData: string
  signature: string
}

export type PasskeyAttestation = {
  id: string
  clientDataJSON: string
  attestationObject: string
}

export type PasskeyConfirmation = {
  name: string
  passkey: PasskeyAttestation
}

export type PasskeyEnrolment = {
  /** PublicKeyCredentialCreationOptionsJSON of WebAuthn */
  options: Record<string, unknown>
}

export type PassphraseChange = {
  /** passphrase of an encrypted pool; never stored */
  passphrase: string
  /** passphrase of an encrypted pool; never stored */
  newPassphrase: string
}

export type PasswordConfirmation = {
  password: string
}

export type PasswordReset = {
  newPassword: string
}

export type PathTraffic = 'cluster' | 'overlay'

export type PciDevice = {
  address: string
  ids: string
  /** Empty when not reported */
  vendor: string
  /** Empty when not reported */
  device: string
  /** Empty when not reported */
  kind: string
  driver: string | null
  /** Devices in the same group must be passed through together; null without an IOMMU */
  iommuGroup: number | null
  /** What the host needs it for, such as sda or enp1s0 */
  usedBy: string | null
  /** null: the device has no SR-IOV */
  virtualFunctions: {
    most: number
    present: number
  } | null
}

export type PendingChange = {
  /** setting or device, as text */
  name: string
  /** what the running guest has */
  now: string
  /** what it has after a restart */
  next: string
  /** present for up to a minute while the guest resizes its memory, which needs no restart if it succeeds */
  underWay?: true | undefined
}

export type PersonalTokenCreate = {
  name: string
  expiresInDays?: number | undefined
  /** Your password, if the security settings require it; not for requests with a token */
  password?: string | undefined
}

export type PhysicalInterface = {
  name: string
  mac: string
  up: boolean
  speedMbps: number | null
  mtu: number
}

export type PlacementPreview = {
  /** the host that would be chosen now; null when none is suitable */
  hostId: string | null
  because: string | null
  hosts: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    /** why it is not suitable, as text that follows its name */
    problem: string | null
    /** it would copy images from another host first */
    copiesImages: boolean
  }>
}

export type PlacementRule = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: PlacementRuleConfig
  state: {
    /** VMs that it applies to, including those that are off */
    vms: number
    /** empty while the rule is satisfied */
    problems: PlacementRuleProblem[]
  }
  createdAt: string
  updatedAt: string
}

export type PlacementRuleConfig = {
  /** apart (anti-affinity): each VM on a different host; together: all on the same host; hosts: only on the hosts in `hostIds` */
  type: PlacementRuleType
  /** must: VMs are never started or migrated in violation of the rule; should: it is violated only if no other host can run the VM */
  strength: 'must' | 'should'
  enabled: boolean
  vmIds: string[]
  /** the rule also applies to VMs with any of these tags */
  tags: string[]
  tagProjects?: tagProjects | undefined
  /** only for the type `hosts` */
  hostIds: string[]
  /** only for the type `hosts`: also allows all hosts of these zones */
  zones?: string[] | undefined
  /** zone: `apart` and `together` apply to zones instead of hosts */
  scope?: 'host' | 'zone' | undefined
}

export type PlacementRuleCreate = {
  name: string
  /** apart (anti-affinity): each VM on a different host; together: all on the same host; hosts: only on the hosts in `hostIds` */
  type: PlacementRuleType
  /** must: VMs are never started or migrated in violation of the rule; should: it is violated only if no other host can run the VM */
  strength?: 'must' | 'should' | undefined
  enabled?: boolean | undefined
  vmIds?: string[] | undefined
  /** the rule also applies to VMs with any of these tags */
  tags?: string[] | undefined
  tagProjects?: newTagProjects | undefined
  /** only for the type `hosts` */
  hostIds?: string[] | undefined
  /** only for the type `hosts`: also allows all hosts of these zones */
  zones?: string[] | undefined
  /** zone: `apart` and `together` apply to zones instead of hosts */
  scope?: 'host' | 'zone' | undefined
}

export type PlacementRuleList = {
  items: PlacementRule[]
  total: number
  nextPage?: string | undefined
}

export type PlacementRuleProblem = {
  /** how the rule is violated */
  reason: string
  /** recommended action */
  advice: string
}

export type PlacementRuleType = 'apart' | 'together' | 'hosts'

export type PlacementRuleUpdate = {
  name?: string | undefined
  /** apart (anti-affinity): each VM on a different host; together: all on the same host; hosts: only on the hosts in `hostIds` */
  type?: PlacementRuleType | undefined
  /** must: VMs are never started or migrated in violation of the rule; should: it is violated only if no other host can run the VM */
  strength?: 'must' | 'should' | undefined
  enabled?: boolean | undefined
  vmIds?: string[] | undefined
  /** the rule also applies to VMs with any of these tags */
  tags?: string[] | undefined
  tagProjects?: tagProjectsInput | undefined
  /** only for the type `hosts` */
  hostIds?: string[] | undefined
  /** only for the type `hosts`: also allows all hosts of these zones */
  zones?: string[] | undefined
  /** zone: `apart` and `together` apply to zones instead of hosts */
  scope?: 'host' | 'zone' | undefined
}

export type Pool = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: {
    /** `directory` is the pool on the system disk of a host; `unknown`, a type that only newer versions support */
    type: 'ceph' | 'disk' | 'lvm-thin' | 'nfs' | 'shared-disk' | 'directory' | 'unknown'
    /** the host that owns it or, for a shared pool, that added it */
    hostId: string
    /** available to all hosts */
    shared: boolean
    /** the underlying storage; absent for the pool on the system disk */
    source?: PoolSource | undefined
    description?: string | undefined
    /** in maintenance mode: nothing new can be created in it */
    maintenance?: boolean | undefined
  }
  state: {
    phase?: 'creating' | 'ready' | 'deleting' | undefined
    status: 'online' | 'offline'
    /** it is new, and offline only because it is not connected yet */
    connecting?: boolean | undefined
    capacityBytes: number
    usedBytes: number
    availableBytes: number
    /** the part of `availableBytes` that the recycle bin uses */
    recycleBinBytes?: number | undefined
    /** total provisioned size of all volumes; with thin volumes it can exceed the capacity */
    provisionedBytes?: number | undefined
    problem: string | null
    /** severity of `problem`: `warning` from 80 % used, `critical` when VMs may pause or have lost access */
    alert: 'none' | 'warning' | 'critical'
    /** while it cannot use the new space of an enlarged disk */
    growthProblem?: string | undefined
    /** while the header of an encrypted disk is damaged, or that of a shared disk cannot be copied to the host */
    headerProblem?: string | undefined
    /** the content types that it can store */
    content: Array<'volumes' | 'images'>
    /** used by default */
    default: boolean
    taskId?: string | null | undefined
    /** including all volumes, snapshots and images */
    encrypted?: boolean | undefined
    /** offline until it is unlocked with its passphrase */
    locked?: boolean | undefined
    /** of a mirrored pool that is online */
    mirrors?: PoolMirror[] | undefined
    /** offline, because a mirror has only an outdated disk */
    outdated?: boolean | undefined
    /** its host stores a key that unlocks it automatically */
    unlocksAutomatically?: boolean | undefined
    /** for a shared pool: its state on each host. Only complete in the list of pools */
    hosts?: Array<{
      /** Resource identifier (UUID) */
      hostId: string
      status: 'online' | 'offline'
      problem: string | null
      connecting?: boolean | undefined
    }> | undefined
  }
  createdAt: string
  updatedAt: string
}

export type PoolBackupLocation = {
  type: 'pool'
  /** Resource identifier (UUID) */
  poolId: string
}

export type PoolCreate = {
  name: string
  description?: string | undefined
  source: PoolSourceInput
  /** host that creates it; by default, the responding host */
  hostId?: string | undefined
  /** key of the user of an existing Ceph cluster; never returned */
  key?: string | undefined
  /** passphrase of an encrypted pool; never stored */
  passphrase?: string | undefined
  /** store a second key on the host, to unlock the pool automatically; requires an encrypted system disk */
  unlockAutomatically?: boolean | undefined
  /** lets a Ceph pool have both hard disks and SSDs, which is otherwise refused */
  allowMixedDisks?: boolean | undefined
}

export type PoolDiskReplacement = {
  /** id of a blank disk, or of one that the mirror has dropped */
  disk: string
}

export type PoolDisks = {
  /** ids of blank disks of its host */
  disks: string[]
  /** passphrase of an encrypted pool; never stored */
  passphrase?: string | undefined
  /** lets a Ceph pool have both hard disks and SSDs, which is otherwise refused */
  allowMixedDisks?: boolean | undefined
}

export type PoolFencing = {
  /** Revoke the access of a failed host to the pool, to restart its VMs sooner */
  enabled: boolean
  /** Resource identifier (UUID) */
  poolId: string
  poolName: string
  method: FenceMethod
  /** Empty while it is disabled */
  hosts: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    /** It has failed, and regains its access when it is back */
    fenced: boolean
    /** Why it cannot be fenced through this pool */
    problem: string | null
  }>
}

export type PoolFencingList = {
  items: PoolFencing[]
}

export type PoolFencingSettings = {
  /** Revoke the access of a failed host to the pool, to restart its VMs sooner */
  enabled: boolean
}

export type PoolForecast = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** `stable` is not full within a year; `unknown` has less than a day of history */
  status: 'filling' | 'stable' | 'full' | 'unknown' | 'offline'
  usedBytes: number
  availableBytes: number
  /** how much history the forecast is based on, at most two weeks */
  historySeconds: number
  growthBytesPerDay: number | null
  /** while it is `filling` */
  fullAt: string | null
}

export type PoolForecastList = {
  items: PoolForecast[]
}

export type PoolMirror = {
  status: 'healthy' | 'degraded' | 'rebuilding'
  members: Array<{
    /** as in the list of disks of the host */
    path: string
    status: 'active' | 'rebuilding' | 'failed'
  }>
  /** minimum size of a replacement disk */
  neededBytes: number
  rebuiltPercent: number | null
}

export type PoolOwner = {
  /** null when it is not known */
  hostName: string | null
  /** that host is responding, so the disk can be neither released nor erased */
  isRunning: boolean
  problem: string
}

export type PoolSource = CephSource | DiskSource | LvmThinSource | NfsSource | SharedDiskSource

export type PoolSourceInput = CephSourceInput | DiskSource | LvmThinSource | NfsSourceInput | SharedDiskSource

export type PoolUnlock = {
  /** passphrase of an encrypted pool; never stored */
  passphrase: string
}

export type PoolUpdate = {
  name?: string | undefined
  description?: string | undefined
  maintenance?: boolean | undefined
  /** new address of the same storage: the server and directory of an NFS pool, or the monitors of an existing Ceph cluster */
  source?: PoolSourceInput | undefined
  /** key of the user of an existing Ceph cluster; never returned */
  key?: string | undefined
}

export type PortForward = {
  /** Resource identifier (UUID) */
  id: string
  protocol: 'tcp' | 'udp'
  port: number
  /** forwards the range from `port` to this one, each to the same port of the VM */
  lastPort?: number | undefined
  /** traffic goes to its adapter in the first of the router's networks that it is in */
  vmId: string
  targetPort: number
}

export type PowerState = 'off' | 'running' | 'paused' | 'shutting-down' | 'crashed' | 'unknown'

export type PreviewClusterMemberRemovalResponse = {
  obstacles: Obstacle[]
}

export type Prices = {
  currency: string
  /** per CPU and hour of a running VM */
  cpu: number
  /** per GiB and hour of a running VM */
  memory: number
  /** per GiB and month */
  storage: number
  /** per snapshot and month */
  snapshots: number
  /** per floating IP address and month */
  addresses: number
}

export type PricesInput = {
  currency?: string | undefined
  /** per CPU and hour of a running VM */
  cpu?: number | undefined
  /** per GiB and hour of a running VM */
  memory?: number | undefined
  /** per GiB and month */
  storage?: number | undefined
  /** per snapshot and month */
  snapshots?: number | undefined
  /** per floating IP address and month */
  addresses?: number | undefined
}

export type Processor = {
  /** Empty when not reported */
  socket: string
  /** Empty when not reported */
  manufacturer: string
  /** Empty when not reported */
  model: string
  cores: number | null
  threads: number | null
  maxMhz: number | null
}

export type Project = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: ProjectConfig
  createdAt: string
  updatedAt: string
}

export type ProjectConfig = {
  description: string
  /** in which members can create overlay networks; null: they cannot */
  addressRange: string | null
  /** pools that are shared with the project */
  poolIds: string[]
  /** networks of other projects that are shared with the project */
  networkIds: string[]
  /** images of other projects that are shared with the project */
  imageIds: string[]
  /** the private subnets and addresses that its VMs reach through the NAT of a host. When absent: none, but all for a project of an earlier version */
  reachableSubnets?: string[] | undefined
  /** apply to each disk of its VMs, unless that has lower ones; an empty object removes them */
  diskLimits?: DiskLimits | undefined
  /** members can also raise and remove the limits that an administrator has set for a VM or a disk */
  membersRaiseLimits?: boolean | undefined
}

export type ProjectCreate = {
  name: string
  description?: string | undefined
  /** in which members can create overlay networks; null: they cannot */
  addressRange?: string | null | undefined
  /** pools that are shared with the project */
  poolIds?: string[] | undefined
  /** networks of other projects that are shared with the project */
  networkIds?: string[] | undefined
  /** images of other projects that are shared with the project */
  imageIds?: string[] | undefined
  /** the private subnets and addresses that its VMs reach through the NAT of a host. When absent: none, but all for a project of an earlier version */
  reachableSubnets?: string[] | undefined
  /** apply to each disk of its VMs, unless that has lower ones; an empty object removes them */
  diskLimits?: DiskLimits | undefined
  /** members can also raise and remove the limits that an administrator has set for a VM or a disk */
  membersRaiseLimits?: boolean | undefined
}

export type ProjectList = {
  items: Project[]
  total: number
  nextPage?: string | undefined
}

export type ProjectMapping = {
  /** name or id of a project at the source */
  from: string
  /** Resource identifier (UUID) */
  projectId: string
}

export type ProjectQuota = {
  config: QuotaLimits
  /** what the project uses */
  state: {
    vms: number
    cpus: number
    memoryMiB: number
    storageGiB: number
    snapshots: number
    addresses: number
  }
}

export type ProjectTransfer = {
  /** id or name */
  projectId: string
  /** keeps the grants on a VM, which are otherwise deleted */
  keepGrants?: boolean | undefined
  /** a linked clone and its source can end up in different projects */
  allowLinkedClones?: boolean | undefined
  /** a VM can keep an image inserted that its project can no longer use */
  allowInsertedImages?: boolean | undefined
  /** security groups of the new project that a VM joins, as it leaves those of the former one */
  securityGroupIds?: string[] | undefined
}

export type ProjectUpdate = {
  description?: string | undefined
  /** in which members can create overlay networks; null: they cannot */
  addressRange?: string | null | undefined
  /** pools that are shared with the project */
  poolIds?: string[] | undefined
  /** networks of other projects that are shared with the project */
  networkIds?: string[] | undefined
  /** images of other projects that are shared with the project */
  imageIds?: string[] | undefined
  /** the private subnets and addresses that its VMs reach through the NAT of a host. When absent: none, but all for a project of an earlier version */
  reachableSubnets?: string[] | undefined
  /** apply to each disk of its VMs, unless that has lower ones; an empty object removes them */
  diskLimits?: DiskLimits | undefined
  /** members can also raise and remove the limits that an administrator has set for a VM or a disk */
  membersRaiseLimits?: boolean | undefined
  name?: string | undefined
}

export type Protection = 'backup' | 'filter' | 'encryption' | 'failover' | 'replica'

/** `thin` allocates space as the guest writes; `thick` allocates all space up front */
export type Provisioning = 'thin' | 'thick'

export type ProxmoxBackup = {
  file: string
  /** the number of the VM in Proxmox */
  vmid: number
  /** in the time zone of the Proxmox host */
  time: string
  /** of the VM that an import creates */
  name: string
  /** its bridges, with their VLAN as in `vmbr0.20` */
  networks: string[]
  /** a VM here has its name and its BIOS UUID */
  isImported: boolean
  /** why it cannot be read */
  problem: string | null
}

export type ProxmoxBackupImport = {
  /** the pool whose folder `dump` has the backups */
  sourcePoolId: string
  /** in their order: file names, or numbers of VMs for their newest backups */
  backups: string[]
  /** pool for the disks; by default, the local pool of the host */
  poolId?: string | undefined
  /** maps each bridge to a network */
  networks?: Record<string, string> | undefined
  /** start each VM after its import */
  start?: boolean | undefined
}

export type ProxmoxBackupList = {
  items: ProxmoxBackup[]
  total: number
  nextPage?: string | undefined
}

export type ProxySettings = {
  /** null when hosts connect directly */
  url: string | null
  user: string
  exceptions: string[]
  /** CA certificates (PEM) of a proxy that inspects TLS; trusted in addition to the public CAs */
  ca: string | null
  hasPassword: boolean
}

export type ProxyUpdate = {
  /** HTTP or HTTPS; credentials in it replace `user` and `password`. null for no proxy */
  url: string | null
  user?: string | undefined
  /** never returned; when absent, the stored one is kept if `url` and `user` are unchanged */
  password?: string | undefined
  /** hosts that bypass the proxy: domains (including subdomains), addresses and subnets, as in no_proxy */
  exceptions?: string[] | undefined
  /** CA certificates (PEM) of a proxy that inspects TLS; trusted in addition to the public CAs */
  ca?: string | null | undefined
  /** ignored, so that a response can be sent back */
  hasPassword?: boolean | undefined
}

export type PxeConfig = {
  enabled: boolean
  dhcp: {
    mode: 'proxy'
  } | {
    mode: 'full'
    rangeStart: string
    rangeEnd: string
  }
  /** What machines without an answer file do: wait five minutes for one, show the installer’s menu, or boot from their disk */
  unassigned: UnassignedMachineAction
}

export type PxeConfigInput = {
  enabled: boolean
  dhcp?: {
    mode: 'proxy'
  } | {
    mode: 'full'
    rangeStart: string
    rangeEnd: string
  } | undefined
  /** What machines without an answer file do: wait five minutes for one, show the installer’s menu, or boot from their disk */
  unassigned?: UnassignedMachineAction | undefined
}

export type PxeState = {
  status: 'off' | 'starting' | 'running' | 'failed'
  /** Why it is not running, and what to do */
  problem: string | null
  /** The host’s own address on the network it serves, with its prefix */
  uplink: string | null
  /** URL that machines boot from */
  url: string | null
  /** What is installed */
  version: string | null
}

export type QuotaLimits = {
  /** VMs and templates; null for no limit */
  vms: number | null
  /** CPUs of its VMs, running or not; null for no limit */
  cpus: number | null
  /** memory of its VMs, running or not; null for no limit */
  memoryMiB: number | null
  /** provisioned size of volumes, and size of images, uploads and exports; null for no limit */
  storageGiB: number | null
  /** snapshots of its VMs; null for no limit */
  snapshots: number | null
  /** floating IP addresses; null for no limit */
  addresses: number | null
}

export type QuotaLimitsInput = {
  /** VMs and templates; null for no limit */
  vms?: number | null | undefined
  /** CPUs of its VMs, running or not; null for no limit */
  cpus?: number | null | undefined
  /** memory of its VMs, running or not; null for no limit */
  memoryMiB?: number | null | undefined
  /** provisioned size of volumes, and size of images, uploads and exports; null for no limit */
  storageGiB?: number | null | undefined
  /** snapshots of its VMs; null for no limit */
  snapshots?: number | null | undefined
  /** floating IP addresses; null for no limit */
  addresses?: number | null | undefined
}

export type ReceiveVmMetricsRequest = {
  /** averages as little-endian 32-bit floats, one series after the other */
  rows: Array<{
    span: number
    start: number
    averages: string
  }>
}

export type ReclaimedMemory = {
  /** saved by KSM */
  ksmMiB: number
  /** held by balloons */
  balloonsMiB: number
}

export type Recommendation = {
  /** Resource identifier (UUID) */
  vmId: string
  vmName: string
  /** Resource identifier (UUID) */
  fromId: string
  fromName: string
  /** Resource identifier (UUID) */
  toId: string
  toName: string
  reason: string
}

export type RecoveryCodes = {
  /** Shown only once */
  recoveryCodes: string[]
}

export type RecoveryGroup = {
  /** they start together */
  standbyVmIds: string[]
  /** the next group waits until the guest agents respond, in those VMs that have one */
  waitForAgents: boolean
  /** and then for this time */
  delaySeconds: number
}

export type RecoveryGroupInput = {
  /** they start together */
  standbyVmIds: string[]
  /** the next group waits until the guest agents respond, in those VMs that have one */
  waitForAgents?: boolean | undefined
  /** and then for this time */
  delaySeconds?: number | undefined
}

export type RecoveryKey = {
  /** Shown once, and not stored */
  recoveryKey: string
}

export type RecoveryNetworkMapping = {
  /** name of a network at the source */
  from: string
  /** after a failover; null omits its adapters */
  networkId: string | null
  /** during a test; null for a temporary network that only connects the test VMs of one host */
  testNetworkId: string | null
  /** gives the adapters on this network new IP addresses */
  addresses?: AddressMapping | undefined
}

export type RecoveryNetworkMappingInput = {
  /** name of a network at the source */
  from: string
  /** after a failover; null omits its adapters */
  networkId: string | null
  /** during a test; null for a temporary network that only connects the test VMs of one host */
  testNetworkId?: string | null | undefined
  /** gives the adapters on this network new IP addresses */
  addresses?: AddressMappingInput | undefined
}

export type RecoveryPlan = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: RecoveryPlanConfig
  state: {
    vms: RecoveryPlanVm[]
    /** all its VMs are current, and the dry run of their failover has passed; null until that has ended */
    isReady?: boolean | null | undefined
    lastRun: RecoveryRunSummary | null
    lastTest: RecoveryRunSummary | null
  }
  createdAt: string
  updatedAt: string
}

export type RecoveryPlanConfig = {
  /** started in this order, shut down in reverse */
  groups: RecoveryGroup[]
  /** a network that is not listed maps as each standby VM specifies */
  networkMappings: RecoveryNetworkMapping[]
  /** required for a replica from another site that is not in its default project */
  projectMappings?: ProjectMapping[] | undefined
  /** not required for a group whose namesake here contains the VM anyway, by a tag or as a mandatory one */
  securityGroupMappings?: SecurityGroupMapping[] | undefined
}

export type RecoveryPlanCreate = {
  /** started in this order, shut down in reverse */
  groups: RecoveryGroupInput[]
  /** a network that is not listed maps as each standby VM specifies */
  networkMappings?: RecoveryNetworkMappingInput[] | undefined
  /** required for a replica from another site that is not in its default project */
  projectMappings?: ProjectMapping[] | undefined
  /** not required for a group whose namesake here contains the VM anyway, by a tag or as a mandatory one */
  securityGroupMappings?: SecurityGroupMapping[] | undefined
  name: string
}

export type RecoveryPlanFailover = {
  /** planned shuts the source VMs down and loses nothing; unplanned starts from what this site has */
  type: 'planned' | 'unplanned'
  /** only these VMs of the plan, by name or id */
  vms?: string[] | undefined
  /** starts from the last recovery point at or before this time, instead of the newest */
  at?: string | undefined
  /** the VM gets copies of the disks, and the standby stays, paused, with all its recovery points. By default true with `at`, for a paused replica, and in an unplanned failover where the pool clones instantly */
  keepPoints?: boolean | undefined
  /** how long a guest may take to shut down */
  shutdownSeconds?: number | undefined
  /** stops a guest that takes longer, which loses what it has not written to its disks */
  stopAfterTimeout?: boolean | undefined
}

export type RecoveryPlanList = {
  items: RecoveryPlan[]
  total: number
  nextPage?: string | undefined
}

export type RecoveryPlanReverse = {
  /** only these VMs of the plan, by name or id */
  vms?: string[] | undefined
  /** you have checked that the VMs work here; required for those whose guest agent does not respond */
  confirmed?: boolean | undefined
  /** required if a superseded VM has snapshots or unreplicated writes, or is protected */
  discardChanges?: boolean | undefined
}

export type RecoveryPlanTest = {
  /** only these VMs of the plan, by name or id */
  vms?: string[] | undefined
  /** starts from the last recovery point at or before this time, instead of the newest */
  at?: string | undefined
  /** how long a VM without a guest agent runs before its screenshot */
  bootSeconds?: number | undefined
  /** how long the test VMs keep running when the report is complete */
  minutes?: number | undefined
}

export type RecoveryPlanUndo = {
  /** turns the VM at this site into a replica again, which loses all that it has written; otherwise it is kept, locked */
  discardChanges?: boolean | undefined
  /** only these VMs of the plan, by name or id */
  vms?: string[] | undefined
}

export type RecoveryPlanUpdate = {
  /** started in this order, shut down in reverse */
  groups?: RecoveryGroupInput[] | undefined
  /** a network that is not listed maps as each standby VM specifies */
  networkMappings?: RecoveryNetworkMappingInput[] | undefined
  /** required for a replica from another site that is not in its default project */
  projectMappings?: ProjectMapping[] | undefined
  /** not required for a group whose namesake here contains the VM anyway, by a tag or as a mandatory one */
  securityGroupMappings?: SecurityGroupMapping[] | undefined
  name?: string | undefined
}

export type RecoveryPlanVm = {
  /** of its standby VM */
  id: string
  name: string
  /** counted from 1 */
  group: number
  /** reversed: it has failed over, and is replicated to its former site */
  status: 'empty' | 'ready' | 'failed-over' | 'reversed' | 'failed-back' | 'deleted'
  /** why it is not ready; absent while its first copy is under way */
  problem?: string | undefined
  preview?: FailoverPreview | undefined
  hostId: string | null
  /** the site that replicates it; null for other standby VMs */
  siteId: string | null
  /** after its failover */
  vmId: string | null
  /** of the data that it starts from */
  stateTime: string | null
}

export type RecoveryPoint = {
  at: string
  /** since the point before; 0 if that is not known */
  changedBytes: number
}

export type RecoveryPointList = {
  /** oldest first */
  items: RecoveryPoint[]
  hours: number
  /** in the local storage of the standby's host */
  usedBytes: number
  maxBytes: number
}

export type RecoveryPointRetention = {
  /** how far back the points reach */
  hours: number
  /** cycles are refused above it; null for twice the size of the disks that the points have, and at least 1 GiB */
  maxBytes: number | null
}

export type RecoveryPointRetentionInput = {
  /** how far back the points reach */
  hours: number
  /** cycles are refused above it; null for twice the size of the disks that the points have, and at least 1 GiB */
  maxBytes?: number | null | undefined
}

export type RecoveryRun = {
  /** Resource identifier (UUID) */
  id: string
  number: number
  type: 'test' | 'planned' | 'unplanned' | 'reverse' | 'undo'
  /** testing: the report of a test is complete, and its VMs are still running */
  status: 'running' | 'testing' | 'succeeded' | 'failed' | 'cancelled' | 'interrupted'
  error: string | null
  requestor: string
  /** the host that coordinates it */
  hostId: string
  taskId: string | null
  startedAt: string
  endedAt: string | null
  vms: RecoveryRunVm[]
}

export type RecoveryRunList = {
  items: RecoveryRun[]
}

export type RecoveryRunSummary = {
  /** Resource identifier (UUID) */
  id: string
  number: number
  type: 'test' | 'planned' | 'unplanned' | 'reverse' | 'undo'
  /** testing: the report of a test is complete, and its VMs are still running */
  status: 'running' | 'testing' | 'succeeded' | 'failed' | 'cancelled' | 'interrupted'
  error: string | null
  requestor: string
  /** the host that coordinates it */
  hostId: string
  taskId: string | null
  startedAt: string
  endedAt: string | null
}

export type RecoveryRunVm = {
  /** of its standby VM */
  id: string
  name: string
  /** counted from 1 */
  group: number
  hostId: string | null
  /** unconfirmed: it has started, but no guest agent has confirmed that it boots */
  status: 'waiting' | 'running' | 'succeeded' | 'unconfirmed' | 'failed' | 'skipped'
  message: string
  /** the VM that was started; that of a test is deleted when the test ends */
  vmId: string | null
  /** the age of its data when the run began; 0 for a planned failover */
  recoveryPointSeconds: number | null
  /** from the beginning of the run until its guest agent responded, or else until it was started */
  recoverySeconds: number | null
  hasScreenshot: boolean
  /** how it differs from its source, and what is left to do */
  notes?: string | undefined
}

export type RecycleBinSettings = {
  /** for how long a deletion can be undone; with 0 it is final */
  hours: number
  /** projects in which a deletion is final */
  exemptProjectIds: string[]
}

export type RecycleBinSettingsInput = {
  /** for how long a deletion can be undone; with 0 it is final */
  hours: number
  /** projects in which a deletion is final */
  exemptProjectIds?: string[] | undefined
}

export type ReleaseDisk = {
  /** the id of the disk, as confirmation: if the other host still uses it, everything on it will be lost */
  confirm: string
}

export type ReleaseVolumeGroup = {
  /** the name of the group, as confirmation: if the other host still uses it, all of its volumes will be lost */
  confirm: string
}

export type RemovalNotice = {
  notice: {
    content: string
    signature: string
  } | null
}

export type RenewRecoveryKey = {
  /** null: the TPM authorises the change */
  secret: string | null
}

export type ReplaceMirrorDisk = {
  /** One of the candidates. Everything on it is erased */
  disk: string
  /** Its serial number; its path when it has none */
  confirmName: string
}

export type ReplicaLocation = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** Resource identifier (UUID) */
  hostId: string
  hostName: string
  poolName: string
}

export type Replication = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: ReplicationConfig
  state: {
    /** copying: there is no replica yet; failed: the last cycle has */
    status: 'copying' | 'ready' | 'lagging' | 'failed' | 'paused'
    problem: string | null
    /** what delays the current cycle */
    activity: ReplicationActivity | null
    /** of the newest state that the target has confirmed */
    replicaTime: string | null
    standby: ReplicaLocation | null
    lastCycle: ReplicationCycle | null
    /** the last cycle that read whole disks */
    lastComparison: ReplicationCycle | null
  }
  createdAt: string
  updatedAt: string
}

export type ReplicationActivity = {
  message: string
  percent: number | null
}

export type ReplicationConfig = {
  /** Resource identifier (UUID) */
  vmId: string
  /** null for another host of this cluster */
  siteId: string | null
  /** name or id of a host at the target; null for any */
  targetHost: string | null
  /** name or id of a pool at the target; null for the one with the most free space */
  targetPool: string | null
  /** a paused replication only runs on request, and raises no alert here */
  enabled: boolean
  intervalSeconds: number
  /** an older replica raises an alert; null for three intervals, and at least five minutes */
  maxLagSeconds: number | null
  /** has the guest agent freeze the file systems for each capture */
  quiesce: boolean
  bandwidthMiBps: number | null
}

export type ReplicationCreate = {
  /** usually that of the VM */
  name: string
  /** id or name */
  vmId: string
  /** null for another host of this cluster */
  siteId?: string | null | undefined
  /** name or id of a host at the target; null for any */
  targetHost?: string | null | undefined
  /** name or id of a pool at the target; null for the one with the most free space */
  targetPool?: string | null | undefined
  /** a paused replication only runs on request, and raises no alert here */
  enabled?: boolean | undefined
  intervalSeconds?: number | undefined
  /** an older replica raises an alert; null for three intervals, and at least five minutes */
  maxLagSeconds?: number | null | undefined
  /** has the guest agent freeze the file systems for each capture */
  quiesce?: boolean | undefined
  bandwidthMiBps?: number | null | undefined
}

export type ReplicationCycle = {
  /** when the disks were captured */
  at: string
  seconds: number
  /** after compression */
  sentBytes: number
  /** why whole disks were read */
  reason: string | null
}

export type ReplicationList = {
  items: Replication[]
  total: number
  nextPage?: string | undefined
}

export type ReplicationTargets = {
  /** a shared pool is listed for each host; those with the most free space come first */
  pools: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    /** Resource identifier (UUID) */
    hostId: string
    hostName: string
    availableBytes: number
    encrypted?: boolean | undefined
  }>
}

export type ReplicationUpdate = {
  /** a paused replication only runs on request, and raises no alert here */
  enabled?: boolean | undefined
  intervalSeconds?: number | undefined
  /** an older replica raises an alert; null for three intervals, and at least five minutes */
  maxLagSeconds?: number | null | undefined
  /** has the guest agent freeze the file systems for each capture */
  quiesce?: boolean | undefined
  bandwidthMiBps?: number | null | undefined
  name?: string | undefined
}

export type Resolution = 'auto' | '1280x720' | '1280x800' | '1440x900' | '1920x1080' | '2560x1440'

export type ResourcePool = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: ResourcePoolConfig
  /** its VMs and those of the resource pools in it, without templates */
  state: {
    vms: number
    cpus: number
    memoryMiB: number
  }
  createdAt: string
  updatedAt: string
}

export type ResourcePoolConfig = {
  description: string
  /** resource pool that contains it; cannot be changed */
  parentId: string | null
  /** projects whose VMs use it, unless they name another one */
  projectIds: string[]
  /** weight among its siblings on a busy host; a VM has 100 */
  cpuShares: number
  /** host CPUs that its VMs get when they need them */
  cpuReservation: number
  /** host CPUs that its VMs can use together */
  cpuLimit: number | null
  /** memory of the cluster with which other VMs cannot start */
  memoryReservationMiB: number
  /** memory of all its VMs, running or not */
  memoryLimitMiB: number | null
}

export type ResourcePoolCreate = {
  name: string
  description?: string | undefined
  /** resource pool that contains it; cannot be changed */
  parentId?: string | null | undefined
  /** projects whose VMs use it, unless they name another one */
  projectIds?: string[] | undefined
  /** weight among its siblings on a busy host; a VM has 100 */
  cpuShares?: number | undefined
  /** host CPUs that its VMs get when they need them */
  cpuReservation?: number | undefined
  /** host CPUs that its VMs can use together */
  cpuLimit?: number | null | undefined
  /** memory of the cluster with which other VMs cannot start */
  memoryReservationMiB?: number | undefined
  /** memory of all its VMs, running or not */
  memoryLimitMiB?: number | null | undefined
}

export type ResourcePoolList = {
  items: ResourcePool[]
  total: number
  nextPage?: string | undefined
}

export type ResourcePoolUpdate = {
  description?: string | undefined
  /** projects whose VMs use it, unless they name another one */
  projectIds?: string[] | undefined
  /** weight among its siblings on a busy host; a VM has 100 */
  cpuShares?: number | undefined
  /** host CPUs that its VMs get when they need them */
  cpuReservation?: number | undefined
  /** host CPUs that its VMs can use together */
  cpuLimit?: number | null | undefined
  /** memory of the cluster with which other VMs cannot start */
  memoryReservationMiB?: number | undefined
  /** memory of all its VMs, running or not */
  memoryLimitMiB?: number | null | undefined
  name?: string | undefined
}

export type ResourceRef = {
  /** Kind of resource, for example vms. Later versions add kinds */
  kind: string
  id: string
  name: string
}

export type RestorableSetting = {
  /** Resource identifier (UUID) */
  id: string
  /** such as `networks`, `backup-jobs` or `system` */
  kind: string
  /** the heading of its kind */
  section: string
  name: string
  /** only missing settings are restored; one that is present is never changed */
  status: 'missing' | 'present' | 'blocked'
  /** restored by a request without `items` */
  preselected: boolean
  /** what a request has to supply, because reports contain no secrets */
  secrets: RestoreSecret[]
  /** what a request can or has to choose */
  choices: RestoreChoice[]
  /** what will differ from the report, or why it is blocked */
  note: string | null
}

export type RestoreChoice = {
  name: string
  label: string
  options: Array<{
    value: string
    label: string
  }>
  /** null if a request has to choose */
  default: string | null
}

export type RestoreSecret = {
  field: 'url' | 'secret' | 'mutualSecret' | 'headers'
  label: string
}

export type Role = 'administrator' | 'operator' | 'viewer' | 'none'

export type RoleList = {
  items: AccessRole[]
  total: number
  nextPage?: string | undefined
}

export type RollingCheck = {
  /** The version of the uploaded update */
  version: string | null
  /** In the order in which they restart */
  hosts: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    version: string
  }>
  /** Empty when it can begin */
  obstacles: string[]
  /** The same, with the hosts that they concern */
  obstacleDetails?: Obstacle[] | undefined
  warnings: string[]
}

export type RollingRequest = {
  /** Install the update that was uploaded to this host */
  update?: boolean | undefined
  /** Migrate VMs to other hosts. Shutting down those that cannot be live migrated is the loss `uptime`; with false, all are shut down */
  moveVms?: boolean | undefined
  /** stop the VMs that do not shut down in time, instead of failing */
  force?: boolean | undefined
}

export type RollingRestart = {
  /** The version to update to; null for a restart only */
  version: string | null
  moveVms: boolean
  requestor: string
  startedAt: string
  /** stopping: it stops when the current host is done; stopped: it can be continued */
  status: 'running' | 'stopping' | 'stopped' | 'succeeded'
  error: {
    /** Resource identifier (UUID) */
    hostId: string
    message: string
  } | null
  /** Resource identifier (UUID) */
  taskId: string
  hosts: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    /** preparing: the update is copied and installed; emptying: its VMs move or are shut down; returning: it has restarted, and has to be healthy before its maintenance ends */
    step: RollingStep
    /** When this step began */
    since: string | null
    /** What the next step waits for */
    waitsFor: string | null
    /** It had the version already */
    isSkipped: boolean
  }>
}

export type RollingState = {
  current: RollingRestart | null
}

export type RollingStep = 'waiting' | 'preparing' | 'emptying' | 'restarting' | 'returning' | 'done'

export type Router = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: RouterConfig
  state: {
    /** `down`: no host carries its uplink */
    status: 'active' | 'starting' | 'degraded' | 'down'
    problem: string | null
    /** the host that carries the traffic of the uplink */
    activeHostId: string | null
    backends: LoadBalancerBackend[]
    /** named by floating IPs and forwards, which are only reserved until a restore brings the VM back */
    deletedVmIds?: string[] | undefined
    /** absent when there are none */
    virtualAddresses?: RouterVirtualAddress[] | undefined
  }
  createdAt: string
  updatedAt: string
}

export type RouterConfig = {
  description: string
  /** overlay networks */
  networkIds: string[]
  /** without one, VMs reach other networks through their hosts */
  uplink: RouterUplink | null
  /** has the uplink whenever it can; null to choose automatically */
  preferredHostId: string | null
  floatingIps: FloatingIp[]
  portForwards: PortForward[]
  routes: StaticRoute[]
  loadBalancers: LoadBalancer[]
}

export type RouterCreate = {
  description?: string | undefined
  /** overlay networks */
  networkIds: string[]
  /** without one, VMs reach other networks through their hosts */
  uplink?: RouterUplink | null | undefined
  /** has the uplink whenever it can; null to choose automatically */
  preferredHostId?: string | null | undefined
  floatingIps?: Array<{
    /** Resource identifier (UUID) */
    id?: string | undefined
    address: string
    vmId?: string | null | undefined
    /** instead of `vmId`: an address that adapters declare, such as a virtual address of keepalived */
    targetAddress?: string | undefined
  }> | undefined
  portForwards?: Array<{
    /** Resource identifier (UUID) */
    id?: string | undefined
    protocol?: 'tcp' | 'udp' | undefined
    port: number
    /** forwards the range from `port` to this one, each to the same port of the VM */
    lastPort?: number | undefined
    /** traffic goes to its adapter in the first of the router's networks that it is in */
    vmId: string
    /** by default the same as `port` */
    targetPort?: number | undefined
  }> | undefined
  routes?: Array<{
    /** Resource identifier (UUID) */
    id?: string | undefined
    destination: string
    /** a VM in one of the router's networks, or an address in the uplink's subnet */
    nextHop: string
  }> | undefined
  loadBalancers?: Array<{
    /** Resource identifier (UUID) */
    id?: string | undefined
    name: string
    /** in the uplink's subnet, or in one of the router's networks */
    address: string
    protocol?: 'tcp' | 'udp' | undefined
    port: number
    /** of its backends; the default project when absent */
    projectId?: string | undefined
    /** VMs of that project in the router's networks with any of these tags are its backends */
    tags: string[]
    /** by default the same as `port` */
    targetPort?: number | undefined
    check?: BackendCheck | undefined
    /** all connections from one address go to the same backend */
    sessionAffinity?: boolean | undefined
  }> | undefined
  name: string
}

export type RouterList = {
  items: Router[]
  total: number
  nextPage?: string | undefined
}

export type RouterUpdate = {
  description?: string | undefined
  /** overlay networks */
  networkIds?: string[] | undefined
  /** without one, VMs reach other networks through their hosts */
  uplink?: RouterUplink | null | undefined
  /** has the uplink whenever it can; null to choose automatically */
  preferredHostId?: string | null | undefined
  floatingIps?: Array<{
    /** Resource identifier (UUID) */
    id?: string | undefined
    address: string
    vmId?: string | null | undefined
    /** instead of `vmId`: an address that adapters declare, such as a virtual address of keepalived */
    targetAddress?: string | undefined
  }> | undefined
  portForwards?: Array<{
    /** Resource identifier (UUID) */
    id?: string | undefined
    protocol?: 'tcp' | 'udp' | undefined
    port: number
    /** forwards the range from `port` to this one, each to the same port of the VM */
    lastPort?: number | undefined
    /** traffic goes to its adapter in the first of the router's networks that it is in */
    vmId: string
    /** by default the same as `port` */
    targetPort?: number | undefined
  }> | undefined
  routes?: Array<{
    /** Resource identifier (UUID) */
    id?: string | undefined
    destination: string
    /** a VM in one of the router's networks, or an address in the uplink's subnet */
    nextHop: string
  }> | undefined
  loadBalancers?: Array<{
    /** Resource identifier (UUID) */
    id?: string | undefined
    name: string
    /** in the uplink's subnet, or in one of the router's networks */
    address: string
    protocol?: 'tcp' | 'udp' | undefined
    port: number
    /** of its backends; the default project when absent */
    projectId?: string | undefined
    /** VMs of that project in the router's networks with any of these tags are its backends */
    tags: string[]
    /** by default the same as `port` */
    targetPort?: number | undefined
    check?: BackendCheck | undefined
    /** all connections from one address go to the same backend */
    sessionAffinity?: boolean | undefined
  }> | undefined
  name?: string | undefined
}

export type RouterUplink = {
  /** a bridged network */
  networkId: string
  /** the external address, which VMs share, with its prefix length */
  address: string
  /** the default gateway in that network */
  gateway: string
  /** true when absent. With false, VMs keep their IPv4 addresses and take connections from outside; route their subnets to `address` */
  nat?: boolean | undefined
  /** routed in both directions, without NAT */
  ipv6?: {
    /** with its prefix length; your router has to route the IPv6 subnets of the networks to it */
    address: string
    /** in the same subnet, or link-local */
    gateway: string
  } | undefined
}

export type RouterVirtualAddress = {
  address: string
  vmIds: string[]
  /** null until one of the VMs announces it */
  activeVmId: string | null
}

export type S3BackupAccess = {
  type: 's3'
  endpoint: string
  /** by default taken from the endpoint, or us-east-1 */
  region?: string | undefined
  bucket: string
  prefix?: string | undefined
  accessKeyId: string
  /** PEM; trusted instead of the public CAs */
  caCertificate?: string | undefined
  /** connect through the HTTP proxy, if one is configured */
  useProxy?: boolean | undefined
  /** Object Lock in compliance mode: what is written cannot be deleted for this many days */
  lockDays?: number | undefined
  /** reads a versioned bucket as it was at this time; the target is read-only */
  asOf?: string | undefined
  secretAccessKey: string
}

export type S3BackupLocation = {
  type: 's3'
  endpoint: string
  /** by default taken from the endpoint, or us-east-1 */
  region?: string | undefined
  bucket: string
  prefix: string
  accessKeyId: string
  /** PEM; trusted instead of the public CAs */
  caCertificate?: string | undefined
  /** connect through the HTTP proxy, if one is configured */
  useProxy?: boolean | undefined
  /** Object Lock in compliance mode: what is written cannot be deleted for this many days */
  lockDays?: number | undefined
  /** reads a versioned bucket as it was at this time; the target is read-only */
  asOf?: string | undefined
}

export type SamlCertificate = {
  subject: string
  validTo: string
  keyBits: number
  fingerprint256: string
}

export type SamlSettings = {
  enabled: boolean
  /** Name of the provider, for the login page */
  name: string
  /** Identifies this installation at the provider */
  entityId: string
  /** Metadata (XML) of the identity provider; not used with `metadataUrl` */
  metadata: string
  /** The hosts load the metadata from there every hour, and so learn of new certificates */
  metadataUrl?: string | undefined
  /** CA certificates (PEM) for `metadataUrl`; by default public CAs */
  metadataCa?: string | undefined
  /** Attribute that lists the groups of a user */
  groupsAttribute: string
  /** A user in several of these groups gets the most privileged role */
  groups: Array<{
    group: string
    role: 'administrator' | 'operator' | 'viewer' | 'none'
  }>
  /** Role of users who are in none of these groups; null: they cannot log in */
  otherwise: 'administrator' | 'operator' | 'viewer' | 'none' | null
  /** Entity ID of the provider, from its metadata */
  issuer: string
}

export type SamlStatus = {
  /** With which the provider signs; empty while SAML is off */
  certificates: SamlCertificate[]
  /** When this host last tried to load the metadata from its URL */
  lastRefresh: {
    at: string
    error: string | null
  } | null
}

export type SamlUpdate = {
  enabled: boolean
  /** Name of the provider, for the login page */
  name: string
  /** Identifies this installation at the provider */
  entityId?: string | undefined
  /** Metadata (XML) of the identity provider; not used with `metadataUrl` */
  metadata?: string | undefined
  /** The hosts load the metadata from there every hour, and so learn of new certificates */
  metadataUrl?: string | undefined
  /** CA certificates (PEM) for `metadataUrl`; by default public CAs */
  metadataCa?: string | undefined
  /** Attribute that lists the groups of a user */
  groupsAttribute?: string | undefined
  /** A user in several of these groups gets the most privileged role */
  groups?: Array<{
    group: string
    role: 'administrator' | 'operator' | 'viewer' | 'none'
  }> | undefined
  /** Role of users who are in none of these groups; null: they cannot log in */
  otherwise?: 'administrator' | 'operator' | 'viewer' | 'none' | null | undefined
}

export type Schedule = {
  every: 'once' | 'hour' | 'day' | 'week'
  /** date of a one-time schedule, such as 2026-12-31 */
  date?: string | undefined
  /** day of a weekly schedule */
  weekdays: Weekday[]
  /** hours and minutes; an hourly schedule uses only the minutes */
  time: string
  timeZone: string
}

export type ScheduleInput = {
  every: 'once' | 'hour' | 'day' | 'week'
  /** date of a one-time schedule, such as 2026-12-31 */
  date?: string | undefined
  /** day of a weekly schedule */
  weekdays?: Weekday[] | undefined
  /** hours and minutes; an hourly schedule uses only the minutes */
  time?: string | undefined
  timeZone?: string | undefined
}

export type ScheduleList = {
  items: VmSchedule[]
  total: number
  nextPage?: string | undefined
}

export type ScheduledRun = {
  /** `shutdown` asks the guest; only `stop` forces a VM off */
  action: 'start' | 'shutdown' | 'reboot' | 'stop' | 'snapshot'
  at: string
  /** absent for members of projects */
  scheduleName?: string | undefined
}

export type ScheduledRunList = {
  items: ScheduledRun[]
  total: number
  nextPage?: string | undefined
}

export type SecondFactor = {
  id: string
  type: 'totp' | 'passkey'
  name: string
  /** DNS name at which a passkey works */
  site: string | null
  createdAt: string
}

export type SecretInfo = {
  id: string
  type: SecretType
  /** name of the resource or user; null for a setting */
  usedBy: string | null
  /** of what uses it */
  resourceId: string | null
  /** the only host that has it; null when all do */
  hostId: string | null
  /** unencrypted: until the update is confirmed; unreadable: its key is lost; file: not in a database */
  status: 'encrypted' | 'unencrypted' | 'unreadable' | 'file'
  /** null if it was stored before encryption began */
  changedAt: string | null
}

export type SecretInfoList = {
  items: SecretInfo[]
  total: number
  nextPage?: string | undefined
}

export type SecretType = 'acme-account-key' | 'acme-hmac-key' | 'answer-file' | 'backup-passphrase' | 'bmc-password' | 'ceph-admin-key' | 'ceph-key' | 'ceph-monitor-key' | 'chap-password' | 'former-backup-passphrase' | 'gossip-key' | 'ldap-password' | 'mutual-chap-password' | 'notification-headers' | 'notification-secret' | 'notification-url' | 'oidc-client-secret' | 'pool-key' | 'proxy-password' | 'ups-password' | 's3-secret-key' | 'site-code' | 'site-key' | 'smb-password' | 'totp-secret' | 'tpm-state' | 'vmware-password' | 'vpn-preshared-keys' | 'vpn-private-key' | 'windows-domain-password' | 'windows-password' | 'windows-product-key'

export type SecurityGroup = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** absent in the default project */
  projectId?: string | undefined
  config: SecurityGroupConfig
  state: {
    /** number of VMs */
    members: number
  }
  createdAt: string
  updatedAt: string
}

export type SecurityGroupConfig = {
  description: string
  /** `log` blocks nothing, and logs what `enforce` would */
  mode: 'enforce' | 'log'
  /** VMs that are members */
  vmIds: string[]
  /** VMs with any of these tags are members too; case is ignored */
  tags: string[]
  /** applies it to all VMs of projects, whose members cannot change it. Its rules come first, and other groups decide what they do not match */
  mandatory?: {
    /** `all-except` includes projects that are created later */
    scope: 'only' | 'all-except'
    projectIds: string[]
  } | undefined
  rules: SecurityRule[]
}

export type SecurityGroupCreate = {
  name: string
  /** by default the caller's only project, or the default project */
  projectId?: string | undefined
  description?: string | undefined
  /** `log` blocks nothing, and logs what `enforce` would */
  mode?: 'enforce' | 'log' | undefined
  /** VMs that are members */
  vmIds?: string[] | undefined
  /** VMs with any of these tags are members too; case is ignored */
  tags?: string[] | undefined
  /** applies it to all VMs of projects, whose members cannot change it. Its rules come first, and other groups decide what they do not match */
  mandatory?: {
    /** `all-except` includes projects that are created later */
    scope?: 'only' | 'all-except' | undefined
    projectIds?: string[] | undefined
  } | undefined
  rules?: Array<{
    /** of an existing rule, which then keeps its hits and its log */
    id?: string | undefined
    direction: TrafficDirection
    /** `allow` when absent */
    action?: 'allow' | 'deny' | undefined
    /** 100 when absent. The matching rule with the lowest number decides; of equal ones, one that denies */
    priority?: number | undefined
    /** any, tcp, udp, icmp, igmp, gre, esp, ah, ospf, vrrp, sctp, or a number from 1 to 255; icmp includes ICMPv6 */
    protocol?: string | undefined
    /** destination ports, such as `80,8000-8100`; null for all */
    ports?: number | string | null | undefined
    peer?: SecurityPeer | undefined
    description?: string | undefined
    /** log the packets that it matches */
    log?: boolean | undefined
  }> | undefined
}

export type SecurityGroupList = {
  items: SecurityGroup[]
  total: number
  nextPage?: string | undefined
}

export type SecurityGroupMapping = {
  /** name of a security group at the source, as `project:group` unless it is in the default project */
  from: string
  /** null lets its members run without it */
  securityGroupId: string | null
}

export type SecurityGroupUpdate = {
  name?: string | undefined
  description?: string | undefined
  /** `log` blocks nothing, and logs what `enforce` would */
  mode?: 'enforce' | 'log' | undefined
  /** VMs that are members */
  vmIds?: string[] | undefined
  /** VMs with any of these tags are members too; case is ignored */
  tags?: string[] | undefined
  /** applies it to all VMs of projects, whose members cannot change it. Its rules come first, and other groups decide what they do not match */
  mandatory?: {
    /** `all-except` includes projects that are created later */
    scope?: 'only' | 'all-except' | undefined
    projectIds?: string[] | undefined
  } | undefined
  rules?: Array<{
    /** of an existing rule, which then keeps its hits and its log */
    id?: string | undefined
    direction: TrafficDirection
    /** `allow` when absent */
    action?: 'allow' | 'deny' | undefined
    /** 100 when absent. The matching rule with the lowest number decides; of equal ones, one that denies */
    priority?: number | undefined
    /** any, tcp, udp, icmp, igmp, gre, esp, ah, ospf, vrrp, sctp, or a number from 1 to 255; icmp includes ICMPv6 */
    protocol?: string | undefined
    /** destination ports, such as `80,8000-8100`; null for all */
    ports?: number | string | null | undefined
    peer?: SecurityPeer | undefined
    description?: string | undefined
    /** log the packets that it matches */
    log?: boolean | undefined
  }> | undefined
}

export type SecurityHits = {
  /** Resource identifier (UUID) */
  hostId: string
  direction: TrafficDirection
  /** null for packets that no rule allows */
  ruleId: string | null
  packets: number
}

export type SecurityHitsList = {
  items: SecurityHits[]
  total: number
  nextPage?: string | undefined
}

export type SecurityLog = {
  items: SecurityLogEntry[]
  total: number
  nextPage?: string | undefined
}

export type SecurityLogEntry = {
  /** Resource identifier (UUID) */
  hostId: string
  direction: TrafficDirection
  /** null for packets that no rule allows */
  ruleId: string | null
  at: string
  verdict: 'allowed' | 'blocked' | 'would-block'
  protocol: string
  source: string
  destination: string
  /** the destination port */
  port: number | null
  /** the member at which it was decided */
  vmName: string | null
}

export type SecurityPeer = {
  type: 'any'
} | {
  type: 'addresses'
  cidrs: string[]
} | {
  type: 'group'
  /** Resource identifier (UUID) */
  securityGroupId: string
} | {
  type: 'self'
}

export type SecurityRecommendation = {
  /** A field of the security settings; `requireSecondFactor` is the two-factor policy `everyone` */
  rule: HardeningRule
  isOn: boolean
  /** What to do before it is turned on. Applying the recommendations leaves such a rule as it is. */
  obstacle: string | null
}

export type SecurityRecommendations = {
  rules: SecurityRecommendation[]
}

export type SecurityRule = {
  /** Resource identifier (UUID) */
  id: string
  direction: TrafficDirection
  /** `allow` when absent */
  action?: 'allow' | 'deny' | undefined
  /** 100 when absent. The matching rule with the lowest number decides; of equal ones, one that denies */
  priority?: number | undefined
  /** any, tcp, udp, icmp, igmp, gre, esp, ah, ospf, vrrp, sctp, or a number from 1 to 255; icmp includes ICMPv6 */
  protocol: string
  /** destination ports, such as `80,8000-8100`; null for all */
  ports: string | null
  peer: SecurityPeer
  description: string
  /** log the packets that it matches */
  log: boolean
}

export type SecuritySettings = {
  /** Users enter their password to create an API token */
  requirePasswordForTokens: boolean
  /** New passwords that are common or easy to guess are refused */
  refuseCommonPasswords: boolean
  /** Users replace a password that an administrator has set at their next login */
  requirePasswordChange: boolean
  /** The built-in user `admin` cannot log in; its tokens keep working */
  disableAdminLogin: boolean
  /** SAML responses with SHA-1, or with a key of less than 2048 bits, are refused */
  refuseWeakSamlSignatures: boolean
  /** SAML and OpenID Connect providers must report a second factor */
  requireProviderSecondFactor: boolean
  /** Send Strict-Transport-Security, unless the certificate is self-signed */
  strictTransportSecurity: boolean
  /** TLS 1.2 only with ECDHE, and AES-GCM or ChaCha20 */
  modernCiphersOnly: boolean
  /** Addresses or networks of reverse proxies whose X-Forwarded-For names the client */
  trustedProxies: Array<string | string>
}

export type SecuritySettingsInput = {
  /** Users enter their password to create an API token */
  requirePasswordForTokens?: boolean | undefined
  /** New passwords that are common or easy to guess are refused */
  refuseCommonPasswords?: boolean | undefined
  /** Users replace a password that an administrator has set at their next login */
  requirePasswordChange?: boolean | undefined
  /** The built-in user `admin` cannot log in; its tokens keep working */
  disableAdminLogin?: boolean | undefined
  /** SAML responses with SHA-1, or with a key of less than 2048 bits, are refused */
  refuseWeakSamlSignatures?: boolean | undefined
  /** SAML and OpenID Connect providers must report a second factor */
  requireProviderSecondFactor?: boolean | undefined
  /** Send Strict-Transport-Security, unless the certificate is self-signed */
  strictTransportSecurity?: boolean | undefined
  /** TLS 1.2 only with ECDHE, and AES-GCM or ChaCha20 */
  modernCiphersOnly?: boolean | undefined
  /** Addresses or networks of reverse proxies whose X-Forwarded-For names the client */
  trustedProxies?: string[] | undefined
}

export type SelfTestCheck = {
  /** Identifies the check, such as `windows-guest` */
  name: string
  title: string
  status: 'passed' | 'warning' | 'failed' | 'skipped'
  /** What was found, or why the check was skipped */
  message: string
  remedy: string | null
}

export type SelfTestReport = {
  startedAt: string
  /** The version that the host was running */
  version: string
  /** That of the worst check; incomplete while the test runs, and after it was cancelled or interrupted */
  status: 'passed' | 'warning' | 'failed' | 'incomplete'
  checks: SelfTestCheck[]
  /** Models, firmware versions and drivers */
  hardware: Record<string, unknown>
}

export type SelfTestResult = {
  startedAt: string
  /** The version that the host was running */
  version: string
  /** That of the worst check; incomplete while the test runs, and after it was cancelled or interrupted */
  status: 'passed' | 'warning' | 'failed' | 'incomplete'
  checks: SelfTestCheck[]
}

export type SelfTestRun = {
  /** boot test VMs; false only reads the hardware */
  guests?: boolean | undefined
  /** live migrate a test VM to each other host, and back */
  migration?: boolean | undefined
  /** network in which a test VM asks for an address; uplink when absent */
  networkId?: string | undefined
}

export type Session = {
  username: string
  role: Role
  /** What the user may do in the whole installation */
  permissions: Array<'public' | 'self' | 'vms:read' | 'vms:write' | 'vms:power' | 'vms:console' | 'vms:purge' | 'storage:read' | 'storage:write' | 'volumes:write' | 'networks:read' | 'networks:write' | 'backups:read' | 'backups:write' | 'backups:restore' | 'projects:read' | 'hosts:read' | 'hosts:power' | 'tasks:read' | 'tasks:write' | 'events:read' | 'audit:read' | 'logs:read' | 'settings:read' | 'settings:write'>
  /** What the user may do only in some projects, folders or VMs */
  scopedPermissions: Array<'public' | 'self' | 'vms:read' | 'vms:write' | 'vms:power' | 'vms:console' | 'vms:purge' | 'storage:read' | 'storage:write' | 'volumes:write' | 'networks:read' | 'networks:write' | 'backups:read' | 'backups:write' | 'backups:restore' | 'projects:read' | 'hosts:read' | 'hosts:power' | 'tasks:read' | 'tasks:write' | 'events:read' | 'audit:read' | 'logs:read' | 'settings:read' | 'settings:write'>
  csrfToken: string
  /** False for users authenticated by an external provider */
  hasPassword: boolean
  /** Creating an API token needs `password` */
  needsPasswordForTokens?: boolean | undefined
  /** The session can only be used to set up a second factor */
  mustEnrol: boolean
  expiresAt: string
  hostName: string
  version: string
}

export type SettingsRestore = {
  /** ids from the preview; the preselected ones when absent. Missing settings that they refer to are included */
  items?: string[] | undefined
  /** those that the preview lists for the items */
  secrets?: Array<{
    /** Resource identifier (UUID) */
    item: string
    url?: string | undefined
    secret?: string | undefined
    /** additional headers of a webhook, one "Name: value" on each line */
    headers?: string | undefined
    mutualSecret?: string | undefined
  }> | undefined
  /** for the choices of the items that have no default, or another option */
  choices?: Array<{
    /** Resource identifier (UUID) */
    item: string
    name: string
    value: string
  }> | undefined
}

export type SettingsRestorePreview = {
  /** uplinks, host networks, storage connections and pools; they are restored first, and only on request */
  infrastructure: RestorableSetting[]
  /** all other settings */
  items: RestorableSetting[]
}

export type SetupByJoining = {
  address: string
  code: string
  role?: HostRole | undefined
  /** a new name for the joining host; by default, it keeps its name */
  hostName?: string | undefined
  setupCode: string
}

export type SetupRequest = {
  setupCode: string
  password: string
  hostName: string
}

export type SetupStatus = {
  required: boolean
  hostName: string
  version: string
  /** Name of the single sign-on provider */
  singleSignOn: string | null
  /** Name of the SAML provider */
  saml: string | null
}

export type Severity = 'info' | 'warning' | 'critical'

export type SharedDiskSource = {
  type: 'shared-disk'
  /** name of a blank disk in /dev/disk/by-id */
  disk?: string | undefined
  /** instead of a disk: the volume group of a shared-disk pool from an earlier installation */
  group?: string | undefined
  /** its disks are encrypted with LUKS2; requires `passphrase` */
  encrypted?: true | undefined
  /** an existing encrypted pool on the disk, to reuse it with its contents */
  formerPool?: string | undefined
}

export type SignedSystem = {
  /** verified: the firmware boots signed systems only, and it or shim trusts the key of this one; other-key: it trusts other keys only; unchecked: it verifies nothing */
  state: 'verified' | 'other-key' | 'unchecked'
  /** The certificate that boot loader and kernel image are signed with */
  signedBy: {
    subject: string
    fingerprint256: string
  } | null
  /** Whether that certificate is in the firmware; takes effect at the next boot */
  enrolled: boolean
  /** Whether that certificate is enrolled in shim; unused: the host booted without shim; not-validating: shim accepts any signature */
  shim?: 'unused' | 'enrolled' | 'not-enrolled' | 'not-validating' | undefined
  /** Whether the kernel image was measured into the TPM at boot */
  measured: boolean
}

export type Silence = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: SilenceConfig
  state: {
    status: 'scheduled' | 'active' | 'expired'
  }
  createdAt: string
  updatedAt: string
}

export type SilenceConfig = {
  alertIds: string[]
  hostIds: string[]
  vmIds: string[]
  tags: string[]
  tagProjects?: tagProjects | undefined
  /** null for immediately */
  startsAt: string | null
  endsAt: string
}

export type SilenceCreate = {
  /** the reason */
  name: string
  alertIds?: string[] | undefined
  hostIds?: string[] | undefined
  vmIds?: string[] | undefined
  tags?: string[] | undefined
  tagProjects?: tagProjectsInput | undefined
  /** null for immediately */
  startsAt?: string | null | undefined
  endsAt: string
}

export type SilenceList = {
  items: Silence[]
  total: number
  nextPage?: string | undefined
}

export type SilenceUpdate = {
  alertIds?: string[] | undefined
  hostIds?: string[] | undefined
  vmIds?: string[] | undefined
  tags?: string[] | undefined
  tagProjects?: tagProjectsInput | undefined
  /** null for immediately */
  startsAt?: string | null | undefined
  endsAt?: string | undefined
  name?: string | undefined
}

export type Site = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: SiteConfig
  state: {
    /** `removed`: the other site has removed this one */
    status: SiteStatus
    problem: string | null
    /** the time of `version`, `granted` and `summary` */
    lastSeenAt: string | null
    version: string | null
    /** the highest feature level that its version supports */
    level: number | null
    /** what it accepts from this site; null until it has responded */
    granted: SiteGrant | null
    /** null unless it grants this site a role */
    summary: SiteSummary | null
  }
  createdAt: string
  updatedAt: string
}

export type SiteCode = {
  code: string
  validUntil: string
}

export type SiteCodeRequest = {
  accepts?: SiteGrantInput | undefined
  /** name or id of a removed site; the other site takes its place, and can overwrite its replicas */
  formerSite?: string | undefined
}

export type SiteConfig = {
  /** null if the other site connects to this one */
  address: string | null
  accepts: SiteGrant
}

export type SiteContinuation = {
  /** name or id of a removed site; the other site takes its place, and can overwrite its replicas */
  formerSite: string
}

export type SiteCreate = {
  /** by default, the name of its cluster or host */
  name?: string | undefined
  /** of any host of the other site, with the port unless it is 443 */
  address: string
  /** the pairing code of the other site */
  code: string
  accepts?: SiteGrantInput | undefined
  /** name or id of a removed site; the other site takes its place, and can overwrite its replicas */
  formerSite?: string | undefined
}

export type SiteDependents = {
  /** replications, standby VMs, their plans, and VMs that have failed over */
  items: ResourceRef[]
}

export type SiteGrant = {
  /** the highest role of the other site's users; null gives them no access */
  role: SiteRole | null
  /** where the other site may store replicas of its VMs; null for nowhere */
  replicas: {
    poolIds: string[]
    /** of all replicas; null for no limit */
    maxBytes: number | null
    /** it may turn VMs that have failed over to it into replicas, without the role administrator; true by default when pairing */
    failback?: boolean | undefined
  } | null
}

export type SiteGrantInput = {
  /** the highest role of the other site's users; null gives them no access */
  role?: SiteRole | null | undefined
  /** where the other site may store replicas of its VMs; null for nowhere */
  replicas?: {
    poolIds: string[]
    /** of all replicas; null for no limit */
    maxBytes?: number | null | undefined
    /** it may turn VMs that have failed over to it into replicas, without the role administrator; true by default when pairing */
    failback?: boolean | undefined
  } | null | undefined
}

export type SiteList = {
  items: Site[]
  total: number
  nextPage?: string | undefined
}

export type SiteRole = 'administrator' | 'operator' | 'viewer'

export type SiteStatus = 'connecting' | 'connected' | 'unreachable' | 'removed'

export type SiteSummary = {
  hosts: number
  onlineHosts: number
  vms: number
  runningVms: number
  cpus: number
  assignedCpus: number
  memoryMiB: number
  assignedMemoryMiB: number
  storageBytes: number
  usedStorageBytes: number
  activeAlerts: number
  /** the most severe of the active alerts */
  alerts: Array<{
    severity: Severity
    title: string
  }>
}

export type SiteUpdate = {
  /** null if the other site connects to this one */
  address?: string | null | undefined
  accepts?: SiteGrantInput | undefined
  name?: string | undefined
}

export type SiteVms = {
  items: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    power: string
    hostName: string
    address: string | null
  }>
  total: number
}

export type SlowCause = 'guest-memory' | 'cpu-limit' | 'disk-limit' | 'cpu-contention' | 'host-memory' | 'disk-latency' | 'cpu-busy'

export type SlowRemedy = {
  action: 'migrate' | 'move-disks' | 'raise-cpu-priority' | 'remove-cpu-limit' | 'edit-cpus' | 'edit-memory' | 'edit-disk-limits' | 'limit-neighbour'
  label: string
  /** the VM to change, which may be a neighbour */
  vmId: string
  /** Resource identifier (UUID) */
  diskId?: string | undefined
}

export type SmbBackupAccess = {
  type: 'smb'
  /** with its server, and optionally a folder, as in `//files.example/backups/site` */
  share: string
  /** of the repository, directly in `share` */
  directory?: string | undefined
  /** such as `backup`, `CORP\backup` or `backup@corp.example` */
  user: string
  password: string
}

export type SmbBackupLocation = {
  type: 'smb'
  /** with its server, and optionally a folder, as in `//files.example/backups/site` */
  share: string
  /** of the repository, directly in `share` */
  directory: string
  /** such as `backup`, `CORP\backup` or `backup@corp.example` */
  user: string
}

export type Snapshot = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: {
    description: string
    /** the parent snapshot */
    parentId: string | null
    /** includes the memory: reverting resumes the running guest */
    memory: boolean
    /** taken by the schedule, which also deletes it, unless it is renamed */
    scheduled: boolean
    /** taken before the VM was switched to VirtIO */
    beforeVirtio?: boolean | undefined
    /** when it is deleted automatically; never when absent */
    expiresAt?: string | undefined
    /** it has the state before a revert, and is deleted early when its pool needs the space */
    undoesRevert?: boolean | undefined
  }
  state: {
    phase: 'creating' | 'ready' | 'deleting'
    /** space used in the pool */
    sizeBytes: number
    diskCount: number
    /** why its memory cannot be loaded on the current host; a revert then requires `withoutMemory` */
    memoryProblem?: string | undefined
    /** what a revert or a clone leaves out, because it is no longer available */
    warnings?: string[] | undefined
    /** the disks and network adapters that a clone of it gets */
    devices?: {
      disks: Array<{
        name?: string | undefined
        /** Resource identifier (UUID) */
        volumeId: string
      }>
      nics: Array<{
        name?: string | undefined
        /** Resource identifier (UUID) */
        networkId: string
      }>
    } | undefined
  }
  createdAt: string
  updatedAt: string
}

export type SnapshotCreate = {
  name: string
  description?: string | undefined
  /** include the memory; only while the VM is on */
  memory?: boolean | undefined
  /** quiesce the file systems through the guest agent */
  quiesce?: boolean | undefined
  /** when it is deleted automatically; never when absent */
  expiresAt?: string | undefined
}

export type SnapshotList = {
  items: Snapshot[]
  total: number
  nextPage?: string | undefined
  /** the snapshot that the current state is based on */
  currentId: string | null
}

export type SnapshotOfVm = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** Resource identifier (UUID) */
  vmId: string
  vmName: string
  /** space used in the pool; absent until it is measured */
  sizeBytes?: number | undefined
  /** when it is deleted automatically; never when absent */
  expiresAt?: string | undefined
  createdAt: string
}

export type SnapshotOfVmList = {
  items: SnapshotOfVm[]
  total: number
  nextPage?: string | undefined
}

export type SnapshotRevert = {
  /** name of the snapshot that saves the current state first. Without one, it is named "Before reverting to …", and expires like an item in the recycle bin */
  saveAs?: string | undefined
  /** do not save the current state: everything that was written since the last snapshot is lost */
  discardCurrentState?: boolean | undefined
  /** restore only disks and settings: a running VM boots from them, and one that is off stays off */
  withoutMemory?: boolean | undefined
}

export type SnapshotSchedule = {
  enabled: boolean
  every: 'hour' | 'day' | 'week'
  /** hours and minutes; an hourly schedule uses only the minutes */
  time: string
  /** day of a weekly schedule */
  weekday: Weekday
  timeZone: string
  /** scheduled snapshots to keep; older ones are deleted */
  keep: number
  /** quiesce the file systems through the guest agent, if the VM is running */
  quiesce: boolean
}

export type SnapshotScheduleInput = {
  enabled?: boolean | undefined
  every: 'hour' | 'day' | 'week'
  /** hours and minutes; an hourly schedule uses only the minutes */
  time?: string | undefined
  /** day of a weekly schedule */
  weekday?: Weekday | undefined
  timeZone?: string | undefined
  /** scheduled snapshots to keep; older ones are deleted */
  keep: number
  /** quiesce the file systems through the guest agent, if the VM is running */
  quiesce?: boolean | undefined
}

export type SnapshotScheduleView = {
  /** null: the VM has no schedule */
  config: SnapshotSchedule | null
  state: {
    nextAt: string | null
  }
}

export type SnapshotUpdate = {
  name?: string | undefined
  description?: string | undefined
  /** when it is deleted automatically; null for never */
  expiresAt?: string | null | undefined
}

export type SsoCallback = {
  /** Query string of the redirect from the provider */
  query: string
}

export type SsoRedirect = {
  url: string
}

export type SsoSettings = {
  enabled: boolean
  /** Name of the provider, for the login page */
  name: string
  /** Issuer URL of the OpenID Connect provider */
  issuer: string
  clientId: string
  scope: string
  /** Claim that lists the groups of a user; use dots for a nested claim */
  groupsClaim: string
  /** CA certificates (PEM) for the provider; null: public CAs */
  ca: string | null
  /** A user in several of these groups gets the most privileged role */
  groups: Array<{
    group: string
    role: 'administrator' | 'operator' | 'viewer' | 'none'
  }>
  /** Role of users who are in none of these groups; null: they cannot log in */
  otherwise: 'administrator' | 'operator' | 'viewer' | 'none' | null
  hasClientSecret: boolean
}

export type SsoUpdate = {
  enabled: boolean
  /** Name of the provider, for the login page */
  name: string
  /** Issuer URL of the OpenID Connect provider */
  issuer: string
  clientId: string
  scope?: string | undefined
  /** Claim that lists the groups of a user; use dots for a nested claim */
  groupsClaim?: string | undefined
  /** CA certificates (PEM) for the provider; null: public CAs */
  ca?: string | null | undefined
  /** A user in several of these groups gets the most privileged role */
  groups?: Array<{
    group: string
    role: 'administrator' | 'operator' | 'viewer' | 'none'
  }> | undefined
  /** Role of users who are in none of these groups; null: they cannot log in */
  otherwise?: 'administrator' | 'operator' | 'viewer' | 'none' | null | undefined
  /** Never returned; null keeps the stored one while the issuer stays the same */
  clientSecret?: string | null | undefined
}

export type StagedUpdate = {
  version: string
  sizeBytes: number
  stagedAt: string
  /** Installing it requires allowOlder */
  isOlder: boolean
  /** Highest feature level that it supports */
  level?: number | undefined
  /** Why it cannot be installed: it is below the confirmed level */
  obstacle?: string | undefined
}

export type StandbyVm = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: StandbyVmConfig
  state: {
    /** Resource identifier (UUID) */
    hostId: string
    /** failed: its last update has; paused: at this site; abandoned: its replication was deleted, or its site removed. Whenever it has a backupTime, it can be started */
    status: 'empty' | 'ready' | 'lagging' | 'failed' | 'paused' | 'source-paused' | 'abandoned'
    problem: string | null
    /** when it is deleted: a replica that has failed over after the hours of its points, and an abandoned one unless it is paused, in a recovery plan, or being tested */
    expiresAt?: string | undefined
    /** it is current, and the dry run of its failover has passed */
    isReady?: boolean | undefined
    preview?: FailoverPreview | undefined
    /** of the backup or the cycle that its disks equal */
    backupTime: string | null
    /** that made this backup */
    installation?: BackupInstallation | undefined
    /** names of the disks that this backup lacks */
    excludedDisks?: string[] | undefined
    /** by its last update */
    writtenBytes: number | null
    disks: Array<{
      /** Resource identifier (UUID) */
      id: string
      /** Resource identifier (UUID) */
      volumeId: string
      sizeBytes: number
    }>
    /** those of its adapters, and what they map to now */
    networks: Array<{
      from: string
      networkId: string | null
    }>
    taskId: string | null
    /** the temporary VM of the test that is running */
    testVmId: string | null
    lastTest: StandbyVmTestResult | null
  }
  createdAt: string
  updatedAt: string
}

export type StandbyVmConfig = {
  /** the nil UUID for a replica */
  backupTargetId: string
  /** makes it a replica: this replication updates it, instead of backups */
  replication?: {
    /** Resource identifier (UUID) */
    id: string
    /** null for this cluster */
    siteId: string | null
    /** the limit at the source; null while it is paused there */
    maxLagSeconds: number | null
  } | undefined
  /** the VM whose backups it follows; usually of another installation */
  sourceVmId: string
  /** the installation that it follows, if several back up a VM with that id: `installation.id` of a backup */
  sourceInstallationId?: string | undefined
  /** a paused standby is only updated on request, and raises no alert */
  enabled: boolean
  /** a pool that stores files; null for local storage */
  poolId: string | null
  /** other pools for single disks */
  diskMappings: Array<{
    /** of a disk in the backup */
    id: string
    /** Resource identifier (UUID) */
    poolId: string
  }>
  /** a network that is not listed maps to the one with its name, except for a replica from another site */
  networkMappings: Array<{
    /** name of a network in the backup */
    from: string
    /** null omits its adapters */
    networkId: string | null
    /** gives the adapters on this network new IP addresses */
    addresses?: AddressMapping | undefined
  }>
  /** required for a replica from another site that is not in its default project */
  projectMappings?: ProjectMapping[] | undefined
  /** not required for a group whose namesake here contains the VM anyway, by a tag or as a mandatory one */
  securityGroupMappings?: SecurityGroupMapping[] | undefined
  /** an older state raises an alert */
  maxLagHours: number
  /** an older replica raises an alert; when absent, the limit at the source, and at most `maxLagHours` */
  maxLagSeconds?: number | undefined
  /** how long a replica stays after its replication was deleted; 30 when absent, null for no limit */
  keepAbandonedDays?: number | null | undefined
  /** limit for its updates */
  bandwidthMiBps: number | null
  /** that a replica keeps; 24 hours when absent */
  recoveryPoints?: RecoveryPointRetention | undefined
}

export type StandbyVmCreate = {
  /** also that of the VM after a failover */
  name: string
  /** id or name */
  backupTargetId: string
  /** the VM whose backups it follows; usually of another installation */
  sourceVmId: string
  /** the installation that it follows, if several back up a VM with that id: `installation.id` of a backup */
  sourceInstallationId?: string | undefined
  /** a paused standby is only updated on request, and raises no alert */
  enabled?: boolean | undefined
  /** a pool that stores files; null for local storage */
  poolId?: string | null | undefined
  /** other pools for single disks */
  diskMappings?: Array<{
    /** of a disk in the backup */
    id: string
    /** id or name */
    poolId: string
  }> | undefined
  /** a network that is not listed maps to the one with its name, except for a replica from another site */
  networkMappings?: Array<{
    /** name of a network in the backup */
    from: string
    /** null omits its adapters */
    networkId: string | null
    /** gives the adapters on this network new IP addresses */
    addresses?: AddressMappingInput | undefined
  }> | undefined
  /** required for a replica from another site that is not in its default project */
  projectMappings?: ProjectMapping[] | undefined
  /** not required for a group whose namesake here contains the VM anyway, by a tag or as a mandatory one */
  securityGroupMappings?: SecurityGroupMapping[] | undefined
  /** an older state raises an alert */
  maxLagHours?: number | undefined
  /** limit for its updates */
  bandwidthMiBps?: number | null | undefined
}

export type StandbyVmFailover = {
  /** gets the newest backup or a last cycle first, and fails if it cannot; false needs neither target nor source. By default true, unless the standby is paused or `at` is given */
  update?: boolean | undefined
  /** starts from the last recovery point at or before this time, instead of the newest */
  at?: string | undefined
  /** the VM gets copies of the disks, and the standby stays, paused, with all its recovery points. By default true with `at`, for a paused replica, and in an unplanned failover where the pool clones instantly */
  keepPoints?: boolean | undefined
  /** of the VM; when absent, the `name` in the preview of the standby */
  name?: string | undefined
  start?: boolean | undefined
  /** take precedence over those of the standby */
  networkMappings?: Array<{
    /** name of a network in the backup */
    from: string
    /** null omits its adapters */
    networkId: string | null
    /** gives the adapters on this network new IP addresses */
    addresses?: AddressMappingInput | undefined
  }> | undefined
  /** required for a replica from another site that is not in its default project */
  projectMappings?: ProjectMapping[] | undefined
  /** not required for a group whose namesake here contains the VM anyway, by a tag or as a mandatory one */
  securityGroupMappings?: SecurityGroupMapping[] | undefined
}

export type StandbyVmList = {
  items: StandbyVm[]
  total: number
  nextPage?: string | undefined
}

export type StandbyVmTestResult = {
  /** as for the boot test of a backup */
  status: 'passed' | 'unconfirmed' | 'failed'
  message: string
  at: string
  /** of the recovery point, if one was chosen */
  pointAt?: string | undefined
}

export type StandbyVmTestStart = {
  /** the test ends after this time */
  minutes?: number | undefined
  /** starts from the last recovery point at or before this time, instead of the newest */
  at?: string | undefined
}

export type StandbyVmUpdate = {
  /** the nil UUID for a replica */
  backupTargetId?: string | undefined
  /** the installation that it follows, if several back up a VM with that id: `installation.id` of a backup */
  sourceInstallationId?: string | undefined
  /** a paused standby is only updated on request, and raises no alert */
  enabled?: boolean | undefined
  /** a pool that stores files; null for local storage */
  poolId?: string | null | undefined
  /** other pools for single disks */
  diskMappings?: Array<{
    /** of a disk in the backup */
    id: string
    /** id or name */
    poolId: string
  }> | undefined
  /** a network that is not listed maps to the one with its name, except for a replica from another site */
  networkMappings?: Array<{
    /** name of a network in the backup */
    from: string
    /** null omits its adapters */
    networkId: string | null
    /** gives the adapters on this network new IP addresses */
    addresses?: AddressMappingInput | undefined
  }> | undefined
  /** required for a replica from another site that is not in its default project */
  projectMappings?: ProjectMapping[] | undefined
  /** not required for a group whose namesake here contains the VM anyway, by a tag or as a mandatory one */
  securityGroupMappings?: SecurityGroupMapping[] | undefined
  /** an older state raises an alert */
  maxLagHours?: number | undefined
  /** an older replica raises an alert; when absent, the limit at the source, and at most `maxLagHours` */
  maxLagSeconds?: number | undefined
  /** how long a replica stays after its replication was deleted; 30 when absent, null for no limit */
  keepAbandonedDays?: number | null | undefined
  /** limit for its updates */
  bandwidthMiBps?: number | null | undefined
  /** that a replica keeps; 24 hours when absent */
  recoveryPoints?: RecoveryPointRetentionInput | undefined
  name?: string | undefined
}

export type StartOrder = {
  position: number
  /** time that it gets before the next VM starts */
  delaySeconds: number
}

export type StartOrderInput = {
  position: number
  /** time that it gets before the next VM starts */
  delaySeconds?: number | undefined
}

export type StaticRoute = {
  /** Resource identifier (UUID) */
  id: string
  destination: string
  /** a VM in one of the router's networks, or an address in the uplink's subnet */
  nextHop: string
}

export type StorageAdapter = {
  /** kernel name, which can change with each boot */
  name: string
  type: 'fc' | 'sas'
  driver: string
  /** its WWPN or SAS addresses, which storage systems must allow */
  addresses: string[]
  /** WWNN of a Fibre Channel adapter */
  nodeName: string | null
  status: 'online' | 'offline'
  speed: string | null
}

export type SupportBundle = {
  /** Resource identifier (UUID) */
  id: string
  createdAt: string
  expiresAt: string
  sizeBytes: number
}

export type SupportBundles = {
  items: SupportBundle[]
}

export type SyslogProtocol = 'tls' | 'tcp' | 'udp'

export type SystemIdentity = {
  uuid: string
  serial: string
}

export type SystemVolume = {
  name: 'state' | 'local'
  encrypted: boolean
  /** What unlocked it at this boot; null: it is locked, or not encrypted */
  openedBy: 'tpm' | 'typed' | null
  /** What unlocks it, one for each key slot */
  keys: Array<'passphrase' | 'recovery' | 'tpm' | 'other'>
  /** TPM registers (PCRs) that its key is bound to */
  tpmPcrs: number[]
}

export type Task = {
  /** Resource identifier (UUID) */
  id: string
  /** Dotted verb, for example vm.create */
  kind: string
  title: string
  targets: ResourceRef[]
  requestor: string
  status: TaskStatus
  progress: {
    done: number
    total: number
    unit: 'steps' | 'bytes'
  } | null
  cancellable: boolean
  log: Array<{
    at: string
    message: string
  }>
  error: {
    code: string
    message: string
  } | null
  createdAt: string
  startedAt: string | null
  endedAt: string | null
}

export type TaskAccepted = {
  /** Resource identifier (UUID) */
  taskId: string
  /** Resource identifier (UUID) */
  resourceId?: string | undefined
}

export type TaskList = {
  items: Task[]
  total: number
  nextPage?: string | undefined
}

export type TaskStatus = 'pending' | 'running' | 'succeeded' | 'failed' | 'cancelled'

export type TemperatureSensor = {
  chip: string
  label: string
  celsius: number
  highCelsius: number | null
  criticalCelsius: number | null
}

export type TimeConfig = {
  timeZone: string
  /** Empty: those from DHCP, or else Debian’s public pool */
  ntpServers: string[]
}

export type TimeState = {
  now: string
  /** The zone that is in effect */
  timeZone: string
  /** The clock is synchronised with a time server */
  running: boolean
  synchronised: boolean
  lastSyncAt: string | null
  /** Why the clock is not synchronised, and what to do */
  problem: string | null
  server: string | null
  address: string | null
  /** Offset of the clock from the server */
  offsetMs: number | null
  /** Servers from DHCP */
  networkServers: string[]
}

export type TimeZones = {
  items: string[]
}

export type Timeline = {
  items: TimelineEntry[]
  nextPage?: string | undefined
  /** hosts whose records may be missing */
  gaps: TimelineGap[]
}

export type TimelineEntry = {
  id: string
  /** for a task, when it ended; while it runs, when it was created */
  at: string
  kind: TimelineKind
  status: TimelineStatus
  sentence: string
  /** why it failed, or what an alert means */
  message: string | null
  user: string | null
  /** the host that recorded it, or that an alert is about */
  host: ResourceRef | null
  /** with the names that they had at the time */
  objects: ResourceRef[]
  changes: FieldChange[]
  /** for an alert: page of the web UI that shows more */
  page?: string | undefined
  task?: {
    /** Resource identifier (UUID) */
    id: string
    kind: string
    createdAt: string
    /** its last lines */
    log: Array<{
      at: string
      message: string
    }>
  } | undefined
  request?: {
    id: string
    /** `id` in the list of audit records */
    recordId: number
    action: string
    target: string
    from: string
    status: number
    taskId?: string | undefined
  } | undefined
  /** an earlier version recorded it; it was chained at this time */
  sealedAt?: string | undefined
  /** the last record that retention removed from the chain of this entry */
  removed?: {
    seq: number
    hash: string
  } | undefined
}

export type TimelineGap = {
  /** Resource identifier (UUID) */
  hostId: string
  hostName: string
  reason: 'not-responding'
  /** its newest record on other hosts; null without copies */
  copiedUntil: string | null
  /** set when older records were not copied, or were removed */
  copiedSince: string | null
}

export type TimelineKind = 'task' | 'failover' | 'alert' | 'audit'

/** of a task or request; for an alert its severity when it was raised, or resolved */
export type TimelineStatus = 'running' | 'succeeded' | 'failed' | 'cancelled' | 'refused' | 'critical' | 'warning' | 'info' | 'resolved'

export type TotpConfirmation = {
  code: string
}

export type TotpEnrolment = {
  /** In base32 */
  secret: string
  /** For a QR code */
  uri: string
}

/** as seen from the VM */
export type TrafficDirection = 'inbound' | 'outbound'

export type TunableInterface = {
  name: string
  current: TuningValues
  maxRxRing: number | null
  maxTxRing: number | null
}

export type TuningConfig = {
  /** Values that are left out have the driver's default */
  interfaces: Array<{
    /** TCP segmentation offload */
    tso?: boolean | undefined
    /** Generic segmentation offload */
    gso?: boolean | undefined
    /** Generic receive offload */
    gro?: boolean | undefined
    /** Checksum offload for received packets */
    rxChecksum?: boolean | undefined
    /** Checksum offload for transmitted packets */
    txChecksum?: boolean | undefined
    /** Energy-Efficient Ethernet */
    eee?: boolean | undefined
    /** Entries of the receive ring */
    rxRing?: number | undefined
    /** Entries of the transmit ring */
    txRing?: number | undefined
    name: string
  }>
}

export type TuningUpdate = {
  config: TuningConfig
  /** seconds after which the change is reverted unless it was confirmed */
  confirmWithinSeconds?: number | undefined
}

export type TuningValues = {
  /** TCP segmentation offload */
  tso?: boolean | undefined
  /** Generic segmentation offload */
  gso?: boolean | undefined
  /** Generic receive offload */
  gro?: boolean | undefined
  /** Checksum offload for received packets */
  rxChecksum?: boolean | undefined
  /** Checksum offload for transmitted packets */
  txChecksum?: boolean | undefined
  /** Energy-Efficient Ethernet */
  eee?: boolean | undefined
  /** Entries of the receive ring */
  rxRing?: number | undefined
  /** Entries of the transmit ring */
  txRing?: number | undefined
}

export type TwoFactorSettings = {
  /** Applies to local and LDAP users; not to API tokens or single sign-on */
  requiredFor: 'none' | 'administrators' | 'everyone'
}

export type TwoFactorStatus = {
  /** False for users of single sign-on */
  available: boolean
  required: boolean
  factors: SecondFactor[]
  recoveryCodesLeft: number
}

export type UnassignedMachineAction = 'wait' | 'install' | 'disk'

export type UndoPeriod = {
  /** for how long a deletion could be undone now; with 0 it is final */
  hours: number
}

export type UnsafeDefault = {
  id: UnsafeDefaultId
  title: string
  remedy: string
  /** where to apply the remedy; at most 100, by name */
  resources: ResourceRef[]
  /** of these resources */
  total: number
}

export type UnsafeDefaultId = 'mac-spoofing' | 'reach' | 'tags' | 'memory-limit' | 'mixed-disks' | 'plain-memory' | 'outsider-grants'

export type UnsafeDefaultList = {
  items: UnsafeDefault[]
}

export type UpdateFeed = {
  /** The feed that hosts follow; null when there is none */
  url: string | null
  /** The feed that the image was built with */
  defaultUrl: string | null
  /** invalid: not signed with a trusted key, or unreadable; replayed: older than one that this host has read */
  status: 'off' | 'checking' | 'current' | 'unreachable' | 'invalid' | 'replayed' | 'expired'
  /** Why new versions may be missing */
  problem: string | null
  /** The last attempt to read the feed */
  checkedAt: string | null
  /** When the last accepted feed was signed */
  issuedAt: string | null
  /** The version to install next, if any host is behind */
  available: AvailableUpdate | null
}

export type UpdateFeedSettings = {
  /** false: hosts never check for new versions */
  enabled: boolean
  /** null for the feed that the image was built with, if any */
  url: string | null
}

export type UpdateFeedSettingsInput = {
  /** false: hosts never check for new versions */
  enabled?: boolean | undefined
  /** null for the feed that the image was built with, if any */
  url?: string | null | undefined
}

export type UpdateFetchRequest = {
  /** URL that the host downloads it from; the signature of the update is verified */
  url: string
}

export type UpdateInstallRequest = {
  /** Install a version that is older than the running one */
  allowOlder?: boolean | undefined
}

export type Uplink = {
  name: string
  /** for VMs; the interfaces get a larger one if a host network needs it */
  mtu: number
  /** on hosts with several interfaces */
  bondMode: UplinkBondMode
  /** active-backup prefers the first interface */
  hosts: Array<{
    /** Resource identifier (UUID) */
    hostId: string
    interfaces: string[]
  }>
}

export type UplinkBondMode = 'active-backup' | '802.3ad' | 'balance-slb'

export type UplinkInput = {
  name: string
  /** for VMs; the interfaces get a larger one if a host network needs it */
  mtu?: number | undefined
  /** on hosts with several interfaces */
  bondMode?: UplinkBondMode | undefined
  /** active-backup prefers the first interface */
  hosts: Array<{
    /** id or name */
    hostId: string
    interfaces: string[]
  }>
}

export type Upload = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** absent in the default project */
  projectId?: string | undefined
  kind: ImageKind
  /** Resource identifier (UUID) */
  poolId: string
  /** 0 while the size of a download is unknown */
  sizeBytes: number
  offset: number
  /** present when the host downloads the file */
  download?: {
    /** its URL, without credentials */
    from: string
    /** the download task; null when it failed and can be resumed */
    taskId: string | null
  } | undefined
  createdAt: string
  updatedAt: string
}

export type UploadCreate = {
  name: string
  /** by default the caller's only project, or the default project */
  projectId?: string | undefined
  /** the expected type; the actual type is detected from the content */
  kind?: ImageKind | undefined
  sizeBytes: number
  /** if given, verified after the upload */
  sha256?: string | undefined
  /** by default, the pool "local" of the responding host */
  poolId?: string | undefined
  description?: string | undefined
}

export type UploadList = {
  items: Upload[]
  total: number
  nextPage?: string | undefined
}

export type UpsConfig = {
  /** each UPS that supplies the host, as `name@server` or `name@server:port`; empty for none */
  devices: string[]
  /** a NUT user with `upsmon secondary`; empty to read without logging in */
  user: string
  /** VMs shut down after this time on battery */
  batteryMinutes: number
  /** VMs shut down below this charge, and start again only when the battery has reached it */
  batteryPercent: number
}

export type UpsDevice = {
  address: string
  status: 'online' | 'on-battery' | 'low-battery' | 'forced-shutdown' | 'off' | 'not-responding'
  model: string | null
  chargePercent: number | null
  runtimeSeconds: number | null
  loadPercent: number | null
  problem: string | null
}

export type UpsState = {
  devices: UpsDevice[]
  /** shutting-down: the VMs are being shut down; waiting: they stay off until power and charge are back */
  phase: 'normal' | 'shutting-down' | 'waiting' | 'powering-off'
  /** While shutting down: those of the VMs that are still running. Other hosts take turns by them */
  startPositions: Array<number | null>
}

export type UpsUpdate = {
  /** each UPS that supplies the host, as `name@server` or `name@server:port`; empty for none */
  devices: string[]
  /** a NUT user with `upsmon secondary`; empty to read without logging in */
  user?: string | undefined
  /** VMs shut down after this time on battery */
  batteryMinutes?: number | undefined
  /** VMs shut down below this charge, and start again only when the battery has reached it */
  batteryPercent?: number | undefined
  /** when absent, the stored one is kept */
  password?: string | undefined
}

export type UsageReport = {
  items: MonthlyUsage[]
}

export type UsbBackupLocation = {
  type: 'usb'
  /** Resource identifier (UUID) */
  hostId: string
  /** each has a repository of its own */
  drives: BackupDrive[]
}

export type UsbDevice = {
  vendorId: string
  productId: string
}

export type UsbDisk = {
  /** as in the list of the disks of the host */
  id: string
  model: string
  sizeBytes: number
  /** its contents as text; null when it is blank */
  contents: string | null
  /** its id in a backup target; null until it is formatted for backups */
  drive: string | null
  /** why it can be neither formatted nor added to a target */
  problem: string | null
}

export type UsbDiskList = {
  items: UsbDisk[]
}

export type User = {
  name: string
  fullName: string
  role: Role
  disabled: boolean
  /** Where the user is authenticated. An external provider also determines the name and role. */
  source: 'local' | 'single-sign-on' | 'saml' | 'ldap'
  /** The user has an authenticator app or a passkey */
  twoFactor: boolean
}

export type UserCreate = {
  name: string
  fullName?: string | undefined
  role: Role
  password: string
}

export type UserData = {
  userData: string
}

export type UserGroup = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: UserGroupConfig
  createdAt: string
  updatedAt: string
}

export type UserGroupConfig = {
  description: string
  users: string[]
  /** groups of the directory or identity provider, whose users are members too */
  externalGroups: string[]
}

export type UserGroupCreate = {
  name: string
  description?: string | undefined
  users?: string[] | undefined
  /** groups of the directory or identity provider, whose users are members too */
  externalGroups?: string[] | undefined
}

export type UserGroupList = {
  items: UserGroup[]
  total: number
  nextPage?: string | undefined
}

export type UserGroupUpdate = {
  description?: string | undefined
  users?: string[] | undefined
  /** groups of the directory or identity provider, whose users are members too */
  externalGroups?: string[] | undefined
  name?: string | undefined
}

export type UserList = {
  items: User[]
  total: number
  nextPage?: string | undefined
}

export type UserUpdate = {
  fullName?: string | undefined
  role?: Role | undefined
  /** A disabled user cannot log in, and has no session */
  disabled?: boolean | undefined
}

export type VirtioPrepare = {
  /** ISO with the VirtIO drivers: for the driver CD drive, or for the first drive while the VM is on */
  driversImageId?: string | undefined
}

export type VirtioUndo = {
  /** the snapshot whose buses and adapter models the VM gets again */
  snapshotId: string
}

export type VirtualFunctions = {
  address: string
  count: number
}

export type Virtualisation = 'hardware' | 'emulated' | 'none'

export type Vm = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** absent in the default project */
  projectId?: string | undefined
  config: VmConfig
  state: VmState
  createdAt: string
  updatedAt: string
}

export type VmBackUp = {
  /** id or name */
  backupTargetId: string
  /** freezes the file systems if the guest agent responds */
  quiesce?: boolean | undefined
}

export type VmBootOnce = {
  /** `menu` makes the firmware wait for Esc, which opens its boot menu */
  from: 'cdrom' | 'network' | 'menu'
}

export type VmClone = {
  /** with a count above 1 it gets a number: web-1, web-2 …, db-1.example.org */
  name: string
  count?: number | undefined
  /** made at once and without space, but built on the disks of the original, which cannot be deleted */
  linked?: boolean | undefined
  /** the state to clone; the current one when absent */
  snapshotId?: string | undefined
  /** pool for full copies; that of each original disk when absent */
  poolId?: string | undefined
  /** host for the clones; that of the original when absent. Another one needs a pool that it uses */
  hostId?: string | undefined
  /** the current ones of the source when absent */
  tags?: string[] | undefined
  /** that of the source when absent; null at the top */
  folderId?: string | null | undefined
  /** distribute the clones evenly over all suitable hosts, instead of `hostId`; needs a shared pool */
  spread?: boolean | undefined
  /** static addresses by cloud-init, one for each clone, or `dhcp`; needed when the source has one */
  addresses?: 'dhcp' | string[] | undefined
  /** for `addresses`; those of the source, or of a NAT or overlay network, when absent */
  gateways?: Array<string | string> | undefined
  /** likewise */
  nameServers?: string[] | undefined
  /** the same for the second adapter and those after it; all use DHCP when `addresses` says so */
  otherAddresses?: Array<'dhcp' | string[]> | undefined
  /** have the guest agent of a Linux VM without cloud-init set an own host name, machine ID and SSH host keys at the first start; by default, if the agent of the original has responded before */
  customise?: boolean | undefined
  /** preview: customises the clones of a Windows VM that was generalised with Sysprep */
  windows?: WindowsCustomisation | undefined
  /** without cloud-init, `user` is required */
  access?: GuestAccess | undefined
  start?: boolean | undefined
}

export type VmClonePreview = {
  /** the schedules, backup jobs, security groups, and routers with load balancers that select the clone */
  joins: ResourceRef[]
}

export type VmConfig = {
  description: string
  guestType: GuestType
  cpus: number
  memoryMiB: number
  /** memory that is never overcommitted, and that ballooning leaves to it; by default the limit decides */
  minMemoryMiB?: number | null | undefined
  /** CPUs that it can have without a restart */
  maxCpus?: number | undefined
  /** memory that it can have without a restart */
  maxMemoryMiB?: number | undefined
  /** what the guest may use; `cluster` is what the hosts have in common when it starts */
  cpuModel?: CpuModel | undefined
  sockets?: number | undefined
  /** per core */
  threads?: number | undefined
  /** each socket is a NUMA node with an equal part of the memory */
  numa?: boolean | undefined
  /** a host CPU for each of its CPUs, such as `4-7,20-23`; with `numa`, an equal part for each node */
  pinnedCpus?: string | undefined
  /** all memory is reserved in 2 MiB pages while it runs */
  hugePages?: boolean | undefined
  /** whether the guest can run a hypervisor; `auto` allows it only with the CPU model `host` */
  nestedVirtualisation?: 'auto' | 'on' | 'off' | undefined
  /** queue pairs of each virtio adapter */
  networkQueues?: number | undefined
  /** host threads that serve its virtio and scsi disks */
  ioThreads?: number | undefined
  /** share of the processors when the host is busy */
  cpuPriority?: CpuPriority | undefined
  /** of its CPUs; 100 is no limit */
  cpuLimitPercent?: number | undefined
  /** what happens when the guest stops feeding its watchdog */
  watchdog?: Watchdog | undefined
  /** that the display asks the guest for */
  resolution?: Resolution | undefined
  /** an emulated TPM 2.0 */
  tpm?: boolean | undefined
  /** with UEFI firmware; changing it resets the boot entries */
  secureBoot?: boolean | undefined
  /** its console and the guest have one clipboard for text; its memory cannot be saved then */
  clipboard?: boolean | undefined
  /** devices of the host */
  usbDevices?: UsbDevice[] | undefined
  /** addresses of PCI devices of the host, which the VM has for itself */
  pciDevices?: string[] | undefined
  firmware: Firmware
  /** false runs the guest under emulation: slow, but anywhere */
  hardwareVirtualisation: boolean
  autostart: boolean
  bootOrder: BootDevice[]
  cdromImageId: string | null
  /** ISO in a second CD drive, such as the VirtIO drivers that the setup of Windows needs */
  driversImageId?: string | null | undefined
  disks: VmShownDisk[]
  nics: VmShownNic[]
  tags: string[]
  /** cannot be started, only cloned */
  template?: boolean | undefined
  /** cannot be deleted */
  protected?: boolean | undefined
  startOrder?: StartOrder | null | undefined
  /** false keeps it off when its host fails; by default, high availability starts it on another one */
  restartElsewhere?: boolean | undefined
  /** false leaves the clock of the guest behind after a pause, a revert or a migration */
  syncClock?: boolean | undefined
  /** folder that it is kept in; null or absent at the top */
  folderId?: string | null | undefined
  /** null or absent: that of its project, if any. Only administrators can change it */
  resourcePoolId?: string | null | undefined
  cloudInit?: CloudInit | undefined
  /** identity that the guest agent gives this clone at its first start; its network adapters are disconnected until then */
  customisation?: Customisation | undefined
  /** system UUID as the guest sees it; the id of the VM when absent */
  biosUuid?: string | undefined
  /** system serial number as the guest sees it */
  serialNumber?: string | undefined
  /** VM generation ID; a revert and a clone get a new one */
  generationId?: string | undefined
}

export type VmCreate = {
  name: string
  /** by default the caller's only project, or the default project */
  projectId?: string | undefined
  description?: string | undefined
  /** sets the clock, and the defaults of disks and adapters */
  guestType?: GuestType | undefined
  cpus?: number | undefined
  memoryMiB?: number | undefined
  /** memory that is never overcommitted, and that ballooning leaves to it; by default the limit decides */
  minMemoryMiB?: number | null | undefined
  /** CPUs that it can have without a restart */
  maxCpus?: number | undefined
  /** memory that it can have without a restart */
  maxMemoryMiB?: number | undefined
  /** what the guest may use; `cluster` is what the hosts have in common when it starts */
  cpuModel?: CpuModel | undefined
  sockets?: number | undefined
  /** per core */
  threads?: number | undefined
  /** each socket is a NUMA node with an equal part of the memory */
  numa?: boolean | undefined
  /** a host CPU for each of its CPUs, such as `4-7,20-23`; with `numa`, an equal part for each node */
  pinnedCpus?: string | undefined
  /** all memory is reserved in 2 MiB pages while it runs */
  hugePages?: boolean | undefined
  /** whether the guest can run a hypervisor; `auto` allows it only with the CPU model `host` */
  nestedVirtualisation?: 'auto' | 'on' | 'off' | undefined
  /** queue pairs of each virtio adapter */
  networkQueues?: number | undefined
  /** host threads that serve its virtio and scsi disks */
  ioThreads?: number | undefined
  /** share of the processors when the host is busy */
  cpuPriority?: CpuPriority | undefined
  /** of its CPUs; 100 is no limit */
  cpuLimitPercent?: number | undefined
  /** what happens when the guest stops feeding its watchdog */
  watchdog?: Watchdog | undefined
  /** that the display asks the guest for */
  resolution?: Resolution | undefined
  /** an emulated TPM 2.0 */
  tpm?: boolean | undefined
  /** with UEFI firmware; changing it resets the boot entries */
  secureBoot?: boolean | undefined
  /** its console and the guest have one clipboard for text; its memory cannot be saved then */
  clipboard?: boolean | undefined
  /** devices of the host */
  usbDevices?: UsbDevice[] | undefined
  /** addresses of PCI devices of the host, which the VM has for itself */
  pciDevices?: string[] | undefined
  /** when absent, UEFI where the image and the host allow it */
  firmware?: Firmware | undefined
  /** when absent, true where the host allows it */
  hardwareVirtualisation?: boolean | undefined
  autostart?: boolean | undefined
  bootOrder?: BootDevice[] | undefined
  cdromImageId?: string | null | undefined
  /** ISO in a second CD drive, such as the VirtIO drivers that the setup of Windows needs */
  driversImageId?: string | null | undefined
  /** name from `GET /cloud-images` to copy into the first disk; it is downloaded on its first use */
  cloudImage?: string | undefined
  disks?: NewDisk[] | undefined
  nics?: NewNic[] | undefined
  /** system UUID as the guest sees it; the id of the VM when absent */
  biosUuid?: string | undefined
  /** system serial number as the guest sees it */
  serialNumber?: string | undefined
  /** VM generation ID; a revert and a clone get a new one */
  generationId?: string | undefined
  tags?: string[] | undefined
  /** cannot be started, only cloned */
  template?: boolean | undefined
  /** cannot be deleted */
  protected?: boolean | undefined
  startOrder?: StartOrderInput | null | undefined
  /** false keeps it off when its host fails; by default, high availability starts it on another one */
  restartElsewhere?: boolean | undefined
  /** false leaves the clock of the guest behind after a pause, a revert or a migration */
  syncClock?: boolean | undefined
  /** folder that it is kept in; null or absent at the top */
  folderId?: string | null | undefined
  /** null or absent: that of its project, if any. Only administrators can change it */
  resourcePoolId?: string | null | undefined
  /** sets up the guest of a cloud image at its first start */
  cloudInit?: CloudInitInput | undefined
  /** preview: installs Windows from the ISO unattended, and accepts its licence terms */
  windows?: WindowsInstallation | undefined
  /** host to run on; when absent, the cluster chooses one */
  hostId?: string | undefined
  /** how a host is chosen: the least used one, or as few hosts as possible; spread when absent */
  placement?: 'spread' | 'pack' | undefined
  /** start it when it is created */
  start?: boolean | undefined
}

export type VmDiagnosis = {
  /** `measuring` for some seconds after a start, a migration or a change of limits */
  status: 'off' | 'measuring' | 'healthy' | 'slow'
  sentence: string
  cause: SlowCause | null
  /** the best one first */
  remedies: SlowRemedy[]
  otherCauses: SlowCause[]
  load: VmLoad | null
  /** null without a balloon driver in the guest */
  swapInBytesPerSecond: number | null
  limits: Array<{
    name: string
    limit: string
    usedPercent: number | null
  }>
  /** the other VMs that use most of the resource that it waits for, by default of the CPUs */
  neighbours: {
    /** what they share */
    kind: 'hosts' | 'pools'
    name: string
    items: Array<{
      /** Resource identifier (UUID) */
      id: string
      name: string
      usage: string
    }>
  }
}

export type VmDiskEntry = {
  /** Resource identifier (UUID) */
  id?: string | undefined
  /** null removes the name */
  name?: string | null | undefined
  /** id or name */
  volumeId?: string | undefined
  /** only while the VM is off; the guest needs a driver for it */
  bus?: DiskBus | undefined
  /** replaces the current ones; an empty object removes all */
  limits?: DiskLimits | undefined
  /** the serial number that the guest sees; a new disk gets a new one, unless an import keeps it */
  serial?: string | undefined
  /** true when its volume was not created for this VM; such a volume is kept when the VM is deleted */
  attached?: boolean | undefined
  /** added to prepare the switch to VirtIO, which deletes it */
  temporary?: boolean | undefined
  /** set while a removed disk is still in use by the running guest; it goes when the guest releases it, restarts or is switched off */
  removal?: DiskRemoval | undefined
  /** size of the volume, rounded up */
  sizeGiB?: number | undefined
  /** id or name */
  poolId?: string | undefined
  provisioning?: Provisioning | undefined
  /** image that the volume was created from */
  sourceImageId?: string | undefined
}

export type VmDiskUpdate = {
  /** null removes the name */
  name?: string | null | undefined
  /** replaces the current ones; an empty object removes all */
  limits?: DiskLimits | undefined
  /** only while the VM is off; the guest needs a driver for it */
  bus?: DiskBus | undefined
}

export type VmImportRequest = {
  name?: string | undefined
  /** deployment option (size) of an appliance; by default, its own default */
  deploymentOption?: string | undefined
  cpus?: number | undefined
  memoryMiB?: number | undefined
  firmware?: Firmware | undefined
  guestType?: GuestType | undefined
  /** bus of all disks; by default, one that the guest has a driver for */
  diskBus?: DiskBus | undefined
  /** model of all adapters; by default, one that the guest has a driver for */
  nicModel?: NicModel | undefined
  /** maps each source network to a network; adapters in unmapped networks are not imported */
  networks?: Record<string, string> | undefined
  /** keep the MAC addresses; refused when another VM has one of them */
  keepMacAddresses?: boolean | undefined
  /** keep the BIOS UUID, and the serial numbers of the VM and its disks */
  keepBiosUuid?: boolean | undefined
  /** by default the caller's only project, or the default project */
  projectId?: string | undefined
  /** a fully transferred upload that contains an OVA, a packed VMware folder or a Proxmox backup */
  uploadId?: string | undefined
  /** pool for the disks; by default, the one that a new VM gets */
  poolId?: string | undefined
  /** false ignores the checksums in the OVA */
  verifyManifest?: boolean | undefined
  /** start the VM after the import */
  start?: boolean | undefined
  /** HTTPS or HTTP URL of the archive, instead of an upload */
  url?: string | undefined
  /** SHA-256 or SHA-512 of the file at `url` */
  checksum?: string | undefined
}

export type VmIngress = {
  type: 'floating-ip' | 'port-forward' | 'load-balancer' | 'route'
  router: ResourceRef
  /** that clients connect to; the destination of a route */
  address: string
  protocol?: 'tcp' | 'udp' | undefined
  /** a port or a range, such as 8000-8010 */
  ports?: string | undefined
  /** false when other VMs can take this traffic */
  isOnlyTarget: boolean
}

export type VmList = {
  items: Vm[]
  total: number
  nextPage?: string | undefined
}

export type VmLoad = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** Resource identifier (UUID) */
  hostId: string
  /** how much it is held back, from 0 to 100; it is slow from 10 */
  pressure: number
  /** the main reason why it is slow */
  cause: SlowCause | null
  /** of all its CPUs */
  cpuPercent: number | null
  /** as the guest reports it, otherwise as allocated by the host */
  memoryUsedMiB: number | null
  /** of its configured memory */
  memoryPercent: number | null
  /** of the time, its CPUs were ready to run but got no host CPU */
  cpuWaitPercent: number | null
  /** of the time, it was stalled while the host reclaimed memory */
  memoryWaitPercent: number | null
  /** total duration of its disk requests, as a share of the time; at most 100 */
  diskWaitPercent: number | null
  /** of a read or write, including the delay by a limit */
  diskLatencyMs: number | null
  /** read and written */
  diskBytesPerSecond: number | null
  /** reads and writes */
  diskOpsPerSecond: number | null
  /** received and sent */
  netBytesPerSecond: number | null
}

export type VmLoadList = {
  items: VmLoad[]
}

export type VmMigrate = {
  /** the target host; by default the least loaded host that can run the VM */
  hostId?: string | undefined
  /** the pool that disks on local storage are copied to: a shared pool, or a local one of the target host */
  poolId?: string | undefined
  /** live migrate a running VM; where that is not possible, `shutDown` decides whether it is shut down. By default true, unless `shutDown` is */
  live?: boolean | undefined
  /** start the VM on the target host */
  start?: boolean | undefined
  /** shut down a running VM, and start it on the target host */
  shutDown?: boolean | undefined
  /** with `live`, for disks in shared pools: when the guest changes its memory faster than it is sent, run it on the target host before all of it has arrived; the failure of either host then crashes the guest */
  postCopy?: boolean | undefined
  /** replaces the cluster's bandwidth limit for this migration; 0 for none */
  bandwidthMiBPerSecond?: number | undefined
  /** the reason for the migration, for the log of the task */
  reason?: string | undefined
}

export type VmMigrateToSite = {
  /** id or name */
  siteId: string
  /** name or id of a host of that site */
  targetHost?: string | undefined
  /** name or id of a pool of that site */
  targetPool?: string | undefined
  /** a network that is not listed maps to the one with its name; null omits its adapters */
  networkMappings?: Array<{
    /** name of a network at the source */
    from: string
    to: string | null
  }> | undefined
  /** keeps the VM here too, locked against starts; required if it has snapshots or is protected. It is also kept unless its guest agent responds at that site */
  keepSource?: boolean | undefined
  /** how long a guest may take to shut down */
  shutdownSeconds?: number | undefined
  /** stops a guest that takes longer, which loses what it has not written to its disks */
  stopAfterTimeout?: boolean | undefined
}

export type VmMoveDisks = {
  /** a pool that the host of the VM uses */
  poolId: string
  /** volumes of the disks to move; all when absent */
  volumeIds?: string[] | undefined
}

export type VmMoveOptions = {
  /** why the VM cannot be migrated to any host */
  problem: string | null
  /** why the VM cannot be live migrated; null when it can, or is not running */
  liveProblem: string | null
  /** all that ties the VM to its host, with the remedies; absent when nothing does */
  obstacles?: Obstacle[] | undefined
  /** the other hosts of the cluster */
  hosts: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    /** why the VM cannot be migrated to this host now */
    problem: string | null
    /** the same for a live migration */
    liveProblem: string | null
    /** pools that its disks can be copied to, when they have to be */
    poolIds: string[]
    /** ISOs in its drives that this host would copy */
    copiedImageIds?: string[] | undefined
  }>
  /** the default target host */
  bestHostId: string | null
  /** disks on local storage, which must be copied to another pool */
  copies: Array<{
    /** Resource identifier (UUID) */
    volumeId: string
    name: string
    sizeBytes: number
    usedBytes: number
  }>
  /** one of these disks is in an encrypted pool */
  hasEncryptedCopies?: boolean | undefined
  pools: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    shared: boolean
    availableBytes: number
    encrypted?: boolean | undefined
  }>
}

export type VmNicEntry = {
  /** Resource identifier (UUID) */
  id?: string | undefined
  /** null removes the name */
  name?: string | null | undefined
  /** id or name */
  networkId?: string | undefined
  mac?: string | undefined
  /** changed by the next start */
  model?: NicModel | undefined
  connected?: boolean | undefined
  /** IP addresses and subnets by which security groups recognise it. In a group, it can use no others; in an overlay network, they are allowed beside the assigned one */
  addresses?: string[] | undefined
  fixedAddress?: string | null | undefined
  /** its guest can use further MAC addresses, and advertise IPv6 routes in an overlay network. It can never use the addresses of another project */
  allowMacSpoofing?: boolean | undefined
  /** the slot after which Linux names the interface, such as 192 for ens192; only an import sets it */
  pciSlot?: number | undefined
}

export type VmNicUpdate = {
  /** null removes the name */
  name?: string | null | undefined
  /** id or name */
  networkId?: string | undefined
  connected?: boolean | undefined
  /** IP addresses and subnets by which security groups recognise it. In a group, it can use no others; in an overlay network, they are allowed beside the assigned one */
  addresses?: string[] | undefined
  fixedAddress?: string | null | undefined
  /** its guest can use further MAC addresses, and advertise IPv6 routes in an overlay network. It can never use the addresses of another project */
  allowMacSpoofing?: boolean | undefined
  /** changed by the next start */
  model?: NicModel | undefined
}

export type VmPreview = {
  name: string
  /** Resource identifier (UUID) */
  hostId: string
  config: {
    description: string
    guestType: GuestType
    cpus: number
    memoryMiB: number
    /** memory that is never overcommitted, and that ballooning leaves to it; by default the limit decides */
    minMemoryMiB?: number | null | undefined
    /** CPUs that it can have without a restart */
    maxCpus?: number | undefined
    /** memory that it can have without a restart */
    maxMemoryMiB?: number | undefined
    /** what the guest may use; `cluster` is what the hosts have in common when it starts */
    cpuModel?: CpuModel | undefined
    sockets?: number | undefined
    /** per core */
    threads?: number | undefined
    /** each socket is a NUMA node with an equal part of the memory */
    numa?: boolean | undefined
    /** a host CPU for each of its CPUs, such as `4-7,20-23`; with `numa`, an equal part for each node */
    pinnedCpus?: string | undefined
    /** all memory is reserved in 2 MiB pages while it runs */
    hugePages?: boolean | undefined
    /** whether the guest can run a hypervisor; `auto` allows it only with the CPU model `host` */
    nestedVirtualisation?: 'auto' | 'on' | 'off' | undefined
    /** queue pairs of each virtio adapter */
    networkQueues?: number | undefined
    /** host threads that serve its virtio and scsi disks */
    ioThreads?: number | undefined
    /** share of the processors when the host is busy */
    cpuPriority?: CpuPriority | undefined
    /** of its CPUs; 100 is no limit */
    cpuLimitPercent?: number | undefined
    /** what happens when the guest stops feeding its watchdog */
    watchdog?: Watchdog | undefined
    /** that the display asks the guest for */
    resolution?: Resolution | undefined
    /** an emulated TPM 2.0 */
    tpm?: boolean | undefined
    /** with UEFI firmware; changing it resets the boot entries */
    secureBoot?: boolean | undefined
    /** its console and the guest have one clipboard for text; its memory cannot be saved then */
    clipboard?: boolean | undefined
    /** devices of the host */
    usbDevices?: UsbDevice[] | undefined
    /** addresses of PCI devices of the host, which the VM has for itself */
    pciDevices?: string[] | undefined
    firmware: Firmware
    /** false runs the guest under emulation: slow, but anywhere */
    hardwareVirtualisation: boolean
    autostart: boolean
    bootOrder: BootDevice[]
    cdromImageId: string | null
    /** ISO in a second CD drive, such as the VirtIO drivers that the setup of Windows needs */
    driversImageId?: string | null | undefined
    disks: Array<{
      /** Resource identifier (UUID) */
      id?: string | undefined
      /** unique among the disks, or the network adapters, of its VM; can be used instead of its id */
      name?: string | undefined
      /** Resource identifier (UUID) */
      volumeId?: string | undefined
      bus: DiskBus
      limits?: DiskLimits | undefined
      /** the serial number that the guest sees; a new disk gets a new one, unless an import keeps it */
      serial?: string | undefined
      /** true when its volume was not created for this VM; such a volume is kept when the VM is deleted */
      attached?: boolean | undefined
      /** added to prepare the switch to VirtIO, which deletes it */
      temporary?: boolean | undefined
      /** set while a removed disk is still in use by the running guest; it goes when the guest releases it, restarts or is switched off */
      removal?: DiskRemoval | undefined
      /** size of the volume, rounded up */
      sizeGiB?: number | undefined
      /** Resource identifier (UUID) */
      poolId?: string | undefined
      provisioning?: Provisioning | undefined
      /** image that the volume was created from */
      sourceImageId?: string | undefined
    }>
    nics: Array<{
      /** Resource identifier (UUID) */
      id?: string | undefined
      /** unique among the disks, or the network adapters, of its VM; can be used instead of its id */
      name?: string | undefined
      /** Resource identifier (UUID) */
      networkId: string
      mac?: string | undefined
      model: NicModel
      /** false when its cable is unplugged */
      connected?: boolean | undefined
      /** IP addresses and subnets by which security groups recognise it. In a group, it can use no others; in an overlay network, they are allowed beside the assigned one */
      addresses?: string[] | undefined
      /** the IPv4 address that DHCP assigns to it in an overlay network; the first free one when absent */
      fixedAddress?: string | undefined
      /** its guest can use further MAC addresses, and advertise IPv6 routes in an overlay network. It can never use the addresses of another project */
      allowMacSpoofing?: boolean | undefined
      /** the slot after which Linux names the interface, such as 192 for ens192; only an import sets it */
      pciSlot?: number | undefined
    }>
    tags: string[]
    /** cannot be started, only cloned */
    template?: boolean | undefined
    /** cannot be deleted */
    protected?: boolean | undefined
    startOrder?: StartOrder | null | undefined
    /** false keeps it off when its host fails; by default, high availability starts it on another one */
    restartElsewhere?: boolean | undefined
    /** false leaves the clock of the guest behind after a pause, a revert or a migration */
    syncClock?: boolean | undefined
    /** folder that it is kept in; null or absent at the top */
    folderId?: string | null | undefined
    /** null or absent: that of its project, if any. Only administrators can change it */
    resourcePoolId?: string | null | undefined
    cloudInit?: CloudInit | undefined
    /** identity that the guest agent gives this clone at its first start; its network adapters are disconnected until then */
    customisation?: Customisation | undefined
    /** system UUID as the guest sees it; the id of the VM when absent */
    biosUuid?: string | undefined
    /** system serial number as the guest sees it */
    serialNumber?: string | undefined
    /** VM generation ID; a revert and a clone get a new one */
    generationId?: string | undefined
  }
}

export type VmRecovery = {
  /** when absent, all that can be recovered */
  vmIds?: string[] | undefined
  /** host for all VMs; when absent, the cluster chooses one for each */
  targetId?: string | undefined
  /** start those that may have been running */
  start?: boolean | undefined
  /** name of the failed host, as confirmation that it is powered off. If it is not, a VM that may be running there corrupts its disks when it is started again */
  confirmName?: string | undefined
}

export type VmRecoveryPreview = {
  /** why nothing can be recovered now */
  problem: string | null
  vms: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
    template: boolean
    /** it is only recovered with `confirmName` */
    mayBeRunning: boolean
    /** it is only recovered if `vmIds` lists it */
    losesDevices?: boolean | undefined
    targetId: string | null
    targetName: string | null
    /** why it cannot be recovered */
    reason: string | null
    /** what it loses, one sentence each */
    changes: string[]
  }>
}

export type VmRelations = {
  /** the VMs, and the volumes without a VM, whose backing files belong to its disks */
  linkedClones: ResourceRef[]
  /** of a linked clone: the VMs that have its backing files, or the volumes that they have left */
  cloneSources: ResourceRef[]
  /** they are deleted with it */
  snapshots: Array<{
    /** Resource identifier (UUID) */
    id: string
    name: string
  }>
  ingress: VmIngress[]
  /** for how long its deletion could be undone; with 0 that is final */
  undoHours?: number | undefined
  /** why linked clones and sources may be missing from the lists */
  problem: string | null
}

export type VmRestore = {
  /** restores in place: the VM of the backup, which must be off. When absent, a new VM is created */
  replaceVmId?: string | undefined
  /** required to restore a backup with the lineage `other` in place */
  allowOtherInstallation?: boolean | undefined
  /** of a new VM. A copy has its own id, BIOS UUID and MAC addresses; a takeover has those of its source, which must stay off. When absent, a copy beside its source, and a takeover of a VM that this installation has deleted; required for any other */
  identity?: 'copy' | 'takeover' | undefined
  /** of a new VM; that in the backup when absent */
  name?: string | undefined
  /** host of a new VM; the one that gets the request when absent */
  hostId?: string | undefined
  /** pool for the disks; when absent, those with the id or name of their former pools, which must exist */
  poolId?: string | undefined
  /** pools for single disks, instead of `poolId` */
  diskPools?: Array<{
    /** Resource identifier (UUID) */
    id: string
    /** id or name */
    poolId: string
  }> | undefined
  /** restores only these disks; in place, the other disks and the settings stay as they are */
  diskIds?: string[] | undefined
  /** other networks for adapters; required for those whose network does not exist */
  nics?: Array<{
    /** Resource identifier (UUID) */
    id: string
    /** null omits the adapter */
    networkId: string | null
  }> | undefined
  /** disconnects all network adapters; by default those of a copy, whose guest keeps its static addresses */
  disconnected?: boolean | undefined
  /** starts the VM when it is restored */
  start?: boolean | undefined
  /** restores what is readable of a damaged backup; the task logs the ranges that it fills with zeros */
  salvage?: boolean | undefined
  /** starts a new VM at once, and copies its disks while it runs; needs a pool that stores files */
  instant?: boolean | undefined
}

export type VmRestorePreview = {
  name: string
  /** Resource identifier (UUID) */
  hostId: string
  /** absent for a restore in place */
  identity?: 'copy' | 'takeover' | undefined
  /** how a new VM differs from the one in the backup, or what changes in place; the task logs the same */
  differences: string[]
}

export type VmReverseReplication = {
  /** you have checked that the VMs work here; required for those whose guest agent does not respond */
  confirmed?: boolean | undefined
  /** required if a superseded VM has snapshots or unreplicated writes, or is protected */
  discardChanges?: boolean | undefined
}

export type VmSchedule = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: VmScheduleConfig
  state: {
    nextAt: string | null
    /** the user or token that saved it last, whose permission each run needs */
    author: string
    /** why it cannot run, or lacks VMs, and what to do */
    problem: string | null
  }
  createdAt: string
  updatedAt: string
}

export type VmScheduleConfig = {
  enabled: boolean
  /** `shutdown` asks the guest; only `stop` forces a VM off */
  action: 'start' | 'shutdown' | 'reboot' | 'stop' | 'snapshot'
  schedule: Schedule
  vmIds: string[]
  /** VMs with any of these tags */
  tags: string[]
  tagProjects?: tagProjects | undefined
  /** VMs in these folders, at any depth */
  folderIds: string[]
  excludedVmIds: string[]
  /** snapshots of each VM to keep; older ones are deleted */
  keep: number
  /** quiesce the file systems for a snapshot, through the guest agent */
  quiesce: boolean
}

export type VmScheduleCreate = {
  enabled?: boolean | undefined
  /** `shutdown` asks the guest; only `stop` forces a VM off */
  action: 'start' | 'shutdown' | 'reboot' | 'stop' | 'snapshot'
  schedule: ScheduleInput
  vmIds?: string[] | undefined
  /** VMs with any of these tags */
  tags?: string[] | undefined
  tagProjects?: newTagProjects | undefined
  /** VMs in these folders, at any depth */
  folderIds?: string[] | undefined
  excludedVmIds?: string[] | undefined
  /** snapshots of each VM to keep; older ones are deleted */
  keep?: number | undefined
  /** quiesce the file systems for a snapshot, through the guest agent */
  quiesce?: boolean | undefined
  name: string
}

export type VmScheduleUpdate = {
  enabled?: boolean | undefined
  /** `shutdown` asks the guest; only `stop` forces a VM off */
  action?: 'start' | 'shutdown' | 'reboot' | 'stop' | 'snapshot' | undefined
  schedule?: ScheduleInput | undefined
  vmIds?: string[] | undefined
  /** VMs with any of these tags */
  tags?: string[] | undefined
  tagProjects?: tagProjectsInput | undefined
  /** VMs in these folders, at any depth */
  folderIds?: string[] | undefined
  excludedVmIds?: string[] | undefined
  /** snapshots of each VM to keep; older ones are deleted */
  keep?: number | undefined
  /** quiesce the file systems for a snapshot, through the guest agent */
  quiesce?: boolean | undefined
  name?: string | undefined
}

export type VmSecureBoot = {
  /** Microsoft's certificates of 2023 that its firmware does not trust yet; empty without Secure Boot */
  missingCertificates: string[]
}

export type VmShownDisk = {
  /** Resource identifier (UUID) */
  id: string
  /** unique among the disks, or the network adapters, of its VM; can be used instead of its id */
  name?: string | undefined
  /** Resource identifier (UUID) */
  volumeId: string
  bus: DiskBus
  limits?: DiskLimits | undefined
  /** the serial number that the guest sees; a new disk gets a new one, unless an import keeps it */
  serial?: string | undefined
  /** true when its volume was not created for this VM; such a volume is kept when the VM is deleted */
  attached?: boolean | undefined
  /** added to prepare the switch to VirtIO, which deletes it */
  temporary?: boolean | undefined
  /** set while a removed disk is still in use by the running guest; it goes when the guest releases it, restarts or is switched off */
  removal?: DiskRemoval | undefined
  /** size of the volume, rounded up */
  sizeGiB?: number | undefined
  /** Resource identifier (UUID) */
  poolId?: string | undefined
  provisioning?: Provisioning | undefined
  /** image that the volume was created from */
  sourceImageId?: string | undefined
}

export type VmShownNic = {
  /** Resource identifier (UUID) */
  id: string
  /** unique among the disks, or the network adapters, of its VM; can be used instead of its id */
  name?: string | undefined
  /** Resource identifier (UUID) */
  networkId: string
  mac: string
  model: NicModel
  /** false when its cable is unplugged */
  connected?: boolean | undefined
  /** IP addresses and subnets by which security groups recognise it. In a group, it can use no others; in an overlay network, they are allowed beside the assigned one */
  addresses?: string[] | undefined
  /** the IPv4 address that DHCP assigns to it in an overlay network; the first free one when absent */
  fixedAddress?: string | undefined
  /** its guest can use further MAC addresses, and advertise IPv6 routes in an overlay network. It can never use the addresses of another project */
  allowMacSpoofing?: boolean | undefined
  /** the slot after which Linux names the interface, such as 192 for ens192; only an import sets it */
  pciSlot?: number | undefined
}

export type VmSiteFailover = {
  /** failed-over: this site has taken it from the other, and does not replicate it there yet */
  status: 'none' | 'failing-over' | 'superseded' | 'failed-over'
  /** the other site */
  siteId: string | null
  /** it is superseded by the VM that it was replicated from */
  isUndone: boolean
  /** both sites have taken it over; allow starts of the one to keep */
  isContested: boolean
}

export type VmSiteOptions = {
  /** why the VM cannot be migrated to that site now */
  problem: string | null
  /** why it requires `keepSource` */
  deletionProblem: string | null
  /** names of the networks that its adapters use */
  sourceNetworks: string[]
  /** names of the networks of that site */
  targetNetworks: string[]
}

export type VmStartPreview = {
  /** the host on which the VM would start */
  hostId: string
  /** the start would exceed the memory budget of that host */
  memoryWarning?: string | undefined
}

export type VmState = {
  power: PowerState
  phase: 'creating' | 'ready' | 'deleting'
  /** Resource identifier (UUID) */
  hostId: string
  hostName: string
  startedAt: string | null
  /** of all its CPUs, 0 to 100 */
  cpuPercent: number | null
  memoryUsedMiB: number | null
  /** host memory that a running VM occupies, including the guest's file cache and QEMU's overhead */
  memoryConsumedMiB?: number | undefined
  /** static, leased and reported IP addresses, in the order of the adapters */
  addresses: string[]
  /** task that holds the VM locked */
  taskId: string | null
  /** what is wrong and what to do, if anything */
  problem: string | null
  /** a failover to another site keeps it from starting */
  startLock?: 'failing-over' | 'superseded' | undefined
  /** the running guest differs from the config until it is restarted */
  restartRequired: boolean
  /** what a restart changes */
  pending: PendingChange[]
  /** what the running guest has, if that is more than the config says; quotas and placement count it */
  heldSize?: HeldSize | undefined
  /** true when a guest agent has responded in it before */
  guestAgent?: boolean | undefined
  /** of a running VM, from a minute after its start at the latest */
  guest?: GuestHealth | undefined
  /** whether it would start on another host if its own failed now, and if not, why; absent while that is off */
  highAvailability?: {
    protected: boolean
    reason: string | null
    /** present if only quorum, capacity or a rule keeps it from being protected at the moment */
    eligible?: true | undefined
  } | undefined
  /** what a request can only end with `acceptLoss`; absent if its host does not report it */
  protections?: Protection[] | undefined
}

export type VmUndoFailover = {
  /** turns the VM at this site into a replica again, which loses all that it has written; otherwise it is kept, locked */
  discardChanges?: boolean | undefined
}

export type VmUpdate = {
  name?: string | undefined
  description?: string | undefined
  guestType?: GuestType | undefined
  cpus?: number | undefined
  memoryMiB?: number | undefined
  /** memory that is never overcommitted, and that ballooning leaves to it; by default the limit decides */
  minMemoryMiB?: number | null | undefined
  /** CPUs that it can have without a restart */
  maxCpus?: number | null | undefined
  /** memory that it can have without a restart */
  maxMemoryMiB?: number | null | undefined
  /** what the guest may use; `cluster` is what the hosts have in common when it starts */
  cpuModel?: CpuModel | null | undefined
  sockets?: number | null | undefined
  /** per core */
  threads?: number | null | undefined
  /** each socket is a NUMA node with an equal part of the memory */
  numa?: boolean | null | undefined
  /** a host CPU for each of its CPUs, such as `4-7,20-23`; with `numa`, an equal part for each node */
  pinnedCpus?: string | null | undefined
  /** all memory is reserved in 2 MiB pages while it runs */
  hugePages?: boolean | null | undefined
  /** whether the guest can run a hypervisor; `auto` allows it only with the CPU model `host` */
  nestedVirtualisation?: 'auto' | 'on' | 'off' | null | undefined
  /** queue pairs of each virtio adapter */
  networkQueues?: number | null | undefined
  /** host threads that serve its virtio and scsi disks */
  ioThreads?: number | null | undefined
  /** share of the processors when the host is busy */
  cpuPriority?: CpuPriority | null | undefined
  /** of its CPUs; 100 is no limit */
  cpuLimitPercent?: number | null | undefined
  /** what happens when the guest stops feeding its watchdog */
  watchdog?: Watchdog | null | undefined
  /** that the display asks the guest for */
  resolution?: Resolution | null | undefined
  /** an emulated TPM 2.0 */
  tpm?: boolean | null | undefined
  /** with UEFI firmware; changing it resets the boot entries */
  secureBoot?: boolean | null | undefined
  /** its console and the guest have one clipboard for text; its memory cannot be saved then */
  clipboard?: boolean | null | undefined
  /** devices of the host */
  usbDevices?: UsbDevice[] | null | undefined
  /** addresses of PCI devices of the host, which the VM has for itself */
  pciDevices?: string[] | null | undefined
  firmware?: Firmware | undefined
  hardwareVirtualisation?: boolean | undefined
  autostart?: boolean | undefined
  bootOrder?: BootDevice[] | undefined
  cdromImageId?: string | null | undefined
  /** ISO in a second CD drive, such as the VirtIO drivers that the setup of Windows needs */
  driversImageId?: string | null | undefined
  /** all disks, each with its id or name; changes their names, buses and limits. The first one boots; their order can change while the VM is off */
  disks?: VmDiskEntry[] | undefined
  /** all network adapters in their order, each with its id or name; their MAC addresses cannot change */
  nics?: VmNicEntry[] | undefined
  /** system UUID as the guest sees it; the id of the VM when absent */
  biosUuid?: string | undefined
  /** system serial number as the guest sees it */
  serialNumber?: string | undefined
  /** VM generation ID; a revert and a clone get a new one */
  generationId?: string | undefined
  tags?: string[] | undefined
  /** folder that it is kept in; null or absent at the top */
  folderId?: string | null | undefined
  /** null or absent: that of its project, if any. Only administrators can change it */
  resourcePoolId?: string | null | undefined
  /** only of a VM that is off */
  template?: boolean | null | undefined
  protected?: boolean | null | undefined
  /** order in which the VMs with `autostart` start with their host; they are shut down in the opposite order */
  startOrder?: StartOrderInput | null | undefined
  /** false keeps it off when its host fails; by default, high availability starts it on another one */
  restartElsewhere?: boolean | null | undefined
  /** false leaves the clock of the guest behind after a pause, a revert or a migration */
  syncClock?: boolean | null | undefined
  /** the guest applies what has changed, at the latest at its next start; null removes it from a VM that is off */
  cloudInit?: CloudInitInput | null | undefined
  /** null connects a clone to its networks with the identity of its original */
  customisation?: Customisation | null | undefined
}

export type VmWindowsSetup = {
  /** the answer file and its passwords exist only while it is pending */
  status: 'none' | 'pending' | 'succeeded' | 'failed'
  /** why it has failed, and what to do */
  problem: string | null
}

export type VmwareAssessment = {
  product: string
  readAt: string | null
  verdict: string
  vms: {
    ready: number
    review: number
    blocked: number
    skipped: number
    imported: number
  }
  issues: Array<{
    /** such as `raw-device`; later versions add codes */
    code: string
    title: string
    isBlocker: boolean
    vms: number
  }>
  /** the hosts that `fit` refers to */
  hardware: string
  fit: VmwareFit[]
  copy: {
    bytes: number
    /** assumed, not measured */
    mibPerSecond: number
    seconds: number
    largest: {
      name: string
      seconds: number
    } | null
  }
  /** what the inventory does not show */
  notChecked: string[]
}

export type VmwareCapacity = {
  hosts: Array<{
    id: string
    name: string
    /** why it accepts no VMs now */
    problem: string | null
    threads: number
    memoryMiB: number
    givenCpus: number
    givenMemoryMiB: number
  }>
  pools: Array<{
    id: string
    name: string
    isShared: boolean
    isSystemDisk: boolean
    isThick: boolean
    freeBytes: number
  }>
}

export type VmwareCertificate = {
  address: string
  subject: string
  issuer: string
  validTo: string
  /** SHA-256 */
  fingerprint: string
  /** for comparison with versions of vSphere that only show this one */
  sha1Fingerprint: string
}

export type VmwareFinding = {
  topic: 'connection' | 'licence' | 'privileges' | 'tags' | 'host' | 'export' | 'files'
  /** what was tried, such as the name of a host */
  subject: string
  status: 'passed' | 'warning' | 'failed'
  /** what was found, and what to change */
  message: string
}

export type VmwareFit = {
  title: string
  status: 'passed' | 'warning' | 'failed'
  unit: 'bytes' | 'cpus'
  needed: number
  available: number
  message: string
}

export type VmwareMapping = {
  appliedAt: string | null
  /** uplink of the networks to create; null for the management uplink */
  uplink: string | null
  /** put VMs into folders of the same names */
  keepFolders: boolean
  /** give VMs their tags, as `category:tag` */
  keepTags: boolean
  /** put VMs into resource pools with the same settings */
  keepResourcePools: boolean
  /** turn DRS rules into affinity rules as their VMs arrive */
  keepRules: boolean
  portGroups: Array<{
    ref: string
    name: string
    detail: string
    vms: number
    status: 'mapped' | 'proposed' | 'undecided' | 'unsupported'
    /** the current or proposed value for `apply` */
    choice: string | null
    /** its name here */
    target: string | null
    note: string | null
    canCreate: boolean
  }>
  datastores: VmwareMappingItem[]
  /** disks that do not follow their datastore */
  disks: VmwareMappingItem[]
  folders: VmwareMappingItem[]
  tags: VmwareMappingItem[]
  resourcePools: VmwareMappingItem[]
  rules: Array<{
    ref: string
    name: string
    detail: string
    vms: number
    status: 'mapped' | 'proposed' | 'undecided' | 'unsupported'
    /** the current or proposed value for `apply` */
    choice: string | null
    /** its name here */
    target: string | null
    note: string | null
    needsHosts: boolean
  }>
}

export type VmwareMappingChoices = {
  /** uplink of the networks to create; null for the management uplink */
  uplink?: string | null | undefined
  /** put VMs into folders of the same names */
  keepFolders?: boolean | undefined
  /** give VMs their tags, as `category:tag` */
  keepTags?: boolean | undefined
  /** put VMs into resource pools with the same settings */
  keepResourcePools?: boolean | undefined
  /** turn DRS rules into affinity rules as their VMs arrive */
  keepRules?: boolean | undefined
  /** maps the name or reference of a port group to a network, `create`, or `none` to omit adapters */
  portGroups?: Record<string, string> | undefined
  /** maps the name or reference of a datastore to a pool, or `local` for that of the importing host */
  datastores?: Record<string, string> | undefined
  /** maps a disk, such as `vm-42/2001`, to a pool, `local`, or `datastore` to end the exception */
  disks?: Record<string, string> | undefined
  /** maps the name or reference of a VM-host rule to hosts, separated by commas, or `none` */
  ruleHosts?: Record<string, string> | undefined
}

export type VmwareMappingItem = {
  ref: string
  name: string
  detail: string
  vms: number
  status: 'mapped' | 'proposed' | 'undecided' | 'unsupported'
  /** the current or proposed value for `apply` */
  choice: string | null
  /** its name here */
  target: string | null
  note: string | null
}

export type VmwareProduct = {
  type: 'vcenter' | 'esxi'
  /** with its version and build */
  name: string
  version: string
}

export type VmwareSource = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: {
    /** A name or an IP address, with the port unless it is 443 */
    address: string
    /** SHA-256 of the only certificate to which the password is sent */
    fingerprint: string
    user: string
    /** for ESXi hosts that cannot be reached by their names in vCenter */
    hostAddresses: Array<{
      /** name of the ESXi host in vCenter */
      host: string
      /** A name or an IP address, with the port unless it is 443 */
      address: string
    }>
  }
  state: {
    lastCheck: VmwareSourceCheck | null
  }
  createdAt: string
  updatedAt: string
}

export type VmwareSourceCheck = {
  checkedAt: string
  /** the host from which the source was checked */
  hostName: string
  /** that of the worst finding */
  status: 'passed' | 'warning' | 'failed'
  product: VmwareProduct | null
  findings: VmwareFinding[]
}

export type VmwareSourceCreate = {
  /** A name or an IP address, with the port unless it is 443 */
  address: string
  /** SHA-256 of the only certificate to which the password is sent */
  fingerprint: string
  user: string
  password: string
  /** for ESXi hosts that cannot be reached by their names in vCenter */
  hostAddresses?: Array<{
    /** name of the ESXi host in vCenter */
    host: string
    /** A name or an IP address, with the port unless it is 443 */
    address: string
  }> | undefined
  name: string
}

export type VmwareSourceList = {
  items: VmwareSource[]
  total: number
  nextPage?: string | undefined
}

export type VmwareSourceUpdate = {
  /** A name or an IP address, with the port unless it is 443 */
  address?: string | undefined
  /** SHA-256 of the only certificate to which the password is sent */
  fingerprint?: string | undefined
  user?: string | undefined
  password?: string | undefined
  /** for ESXi hosts that cannot be reached by their names in vCenter */
  hostAddresses?: Array<{
    /** name of the ESXi host in vCenter */
    host: string
    /** A name or an IP address, with the port unless it is 443 */
    address: string
  }> | undefined
  name?: string | undefined
}

export type Volume = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  /** absent in the default project */
  projectId?: string | undefined
  config: {
    /** Resource identifier (UUID) */
    poolId: string
    sizeBytes: number
    description: string
    provisioning?: Provisioning | undefined
    /** image that it was created from, which may have been deleted since */
    sourceImageId?: string | undefined
  }
  state: {
    phase: 'creating' | 'ready' | 'deleting'
    format: 'qcow2' | 'raw'
    allocatedBytes: number
    /** the backing chain: the VM writes to the first file, and each file is backed by the next */
    files: string[]
    attachedTo: ResourceRef | null
    /** the VMs and volumes that are based on it; absent when there are none, and while it is attached */
    linkedClones?: ResourceRef[] | undefined
    taskId: string | null
    problem: string | null
  }
  createdAt: string
  updatedAt: string
}

export type VolumeClone = {
  name: string
  /** a snapshot that contains the volume, to clone it as it was then; by default, its current state */
  snapshotId?: string | undefined
  /** by default, the pool of the source volume */
  poolId?: string | undefined
  /** by default, the size of the source volume, or its size in the snapshot */
  sizeBytes?: number | undefined
  description?: string | undefined
  /** by default, that of the source volume, if the pool supports it */
  provisioning?: Provisioning | undefined
}

export type VolumeCreate = {
  name: string
  /** by default the caller's only project, or the default project */
  projectId?: string | undefined
  /** by default, the pool "local" of the responding host */
  poolId?: string | undefined
  sizeBytes: number
  imageId?: string | null | undefined
  description?: string | undefined
  provisioning?: Provisioning | undefined
}

export type VolumeImport = {
  names: string[]
}

export type VolumeList = {
  items: Volume[]
  total: number
  nextPage?: string | undefined
}

export type VolumeMove = {
  /** id or name */
  poolId: string
  /** by default unchanged, if the other pool supports it */
  provisioning?: Provisioning | undefined
}

export type VolumeMovePreview = {
  /** space that the volume takes in its current pool */
  usedBytes: number
  /** empty when it can be moved */
  obstacles: Obstacle[]
}

export type VolumeUpdate = {
  name?: string | undefined
  description?: string | undefined
  sizeBytes?: number | undefined
}

export type Vpn = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  config: VpnConfig
  state: {
    status: 'active' | 'starting' | 'degraded' | 'down'
    problem: string | null
    /** `PublicKey` in the configuration of a peer */
    publicKey: string
    /** `Endpoint` in the configuration of a peer */
    endpoint: string
    /** `AllowedIPs` in the configuration of a peer */
    allowedIps: string[]
    connections: Array<{
      /** Resource identifier (UUID) */
      peerId: string
      connected: boolean
      lastHandshakeAt: string | null
      hasPresharedKey: boolean
    }>
  }
  createdAt: string
  updatedAt: string
}

export type VpnConfig = {
  description: string
  /** a router with an uplink */
  routerId: string
  /** a UDP port of the router's external address */
  port: number
  /** for the addresses of peers; the first is the VPN's own */
  subnet: string
  /** what peers connect to, with an optional port; null for the router's external address */
  publicAddress: string | null
  peers: VpnPeer[]
}

export type VpnCreate = {
  description?: string | undefined
  /** a router with an uplink */
  routerId: string
  /** a UDP port of the router's external address */
  port?: number | undefined
  /** for the addresses of peers; the first is the VPN's own */
  subnet: string
  /** what peers connect to, with an optional port; null for the router's external address */
  publicAddress?: string | null | undefined
  peers?: Array<{
    /** Resource identifier (UUID) */
    id?: string | undefined
    name: string
    publicKey: string
    /** in the VPN's subnet; by default the first free one */
    address?: string | undefined
    /** the subnets of a site; none for a user */
    subnets?: string[] | undefined
    /** its IPv4 address or host name, and its UDP port; null to wait until it connects */
    endpoint?: string | null | undefined
    /** stays as it is when absent; null removes it */
    presharedKey?: string | null | undefined
  }> | undefined
  name: string
}

export type VpnList = {
  items: Vpn[]
  total: number
  nextPage?: string | undefined
}

export type VpnPeer = {
  /** Resource identifier (UUID) */
  id: string
  name: string
  publicKey: string
  /** in the VPN's subnet; by default the first free one */
  address: string
  /** the subnets of a site; none for a user */
  subnets: string[]
  /** its IPv4 address or host name, and its UDP port; null to wait until it connects */
  endpoint: string | null
}

export type VpnUpdate = {
  description?: string | undefined
  /** a UDP port of the router's external address */
  port?: number | undefined
  /** for the addresses of peers; the first is the VPN's own */
  subnet?: string | undefined
  /** what peers connect to, with an optional port; null for the router's external address */
  publicAddress?: string | null | undefined
  peers?: Array<{
    /** Resource identifier (UUID) */
    id?: string | undefined
    name: string
    publicKey: string
    /** in the VPN's subnet; by default the first free one */
    address?: string | undefined
    /** the subnets of a site; none for a user */
    subnets?: string[] | undefined
    /** its IPv4 address or host name, and its UDP port; null to wait until it connects */
    endpoint?: string | null | undefined
    /** stays as it is when absent; null removes it */
    presharedKey?: string | null | undefined
  }> | undefined
  name?: string | undefined
}

export type Watchdog = 'reset' | 'poweroff' | 'pause' | 'none'

export type WaveAction = 'copy' | 'test' | 'cut-over' | 'return'

export type WaveCancel = {
  /** names or IDs in VMware; by default all for which it is possible */
  vms?: string[] | undefined
  /** for a source that is gone: leaves it as it is, and deletes a VM that still reads its disks from there */
  abandon?: boolean | undefined
}

export type WaveCheck = {
  vms: WaveVmCheck[]
}

export type WaveCutover = {
  /** names or IDs in VMware; by default all for which it is possible */
  vms?: string[] | undefined
  /** for each guest */
  shutdownSeconds?: number | undefined
  /** powers off a guest that has no VMware Tools, or is too slow */
  force?: boolean | undefined
  start?: boolean | undefined
  /** starts only the VMs that were running in VMware before their cutover */
  keepPowerState?: boolean | undefined
  /** copies everything while a VM is down if the faster method of the wave turns out to be impossible */
  allowFullCopy?: boolean | undefined
  /** cuts over a VM whose last test has failed */
  ignoreFailedTest?: boolean | undefined
  /** cuts over a VM whose network adapters cannot be disconnected in VMware, as with the free licence */
  keepSourceConnected?: boolean | undefined
  /** cuts over later VMs even while an earlier one is being retried or has failed */
  continueOnFailure?: boolean | undefined
}

export type WaveReturn = {
  /** names or IDs in VMware; by default all for which it is possible */
  vms?: string[] | undefined
  /** stops the VM here without asking its guest; deletes one whose disks are still being copied */
  force?: boolean | undefined
  /** powers on the VM in VMware */
  start?: boolean | undefined
  /** starts only the VMs that were running in VMware before their cutover */
  keepPowerState?: boolean | undefined
}

export type WaveSelection = {
  /** names or IDs in VMware; by default all for which it is possible */
  vms?: string[] | undefined
}

export type WaveTestResult = {
  /** as for the boot test of a backup */
  status: 'passed' | 'unconfirmed' | 'failed'
  message: string
  hasScreenshot: boolean
  at: string
}

export type WaveTestStart = {
  /** names or IDs in VMware; by default all for which it is possible */
  vms?: string[] | undefined
  /** until the screenshot is taken */
  bootSeconds?: number | undefined
  /** the test ends after this time */
  minutes?: number | undefined
}

export type WaveVm = {
  /** its ID in VMware */
  ref: string
  /** in VMware */
  name: string
  sizeBytes: number
  /** cutting-over: the source may be off; streaming: it runs here, and still reads from its source */
  status: 'planned' | 'copied' | 'tested' | 'cutting-over' | 'streaming' | 'cut-over' | 'returned'
  /** what is running or waiting */
  action: WaveAction | null
  /** the action undoes a cutover or a return that has failed */
  isUndoing: boolean
  step: string | null
  progress: {
    doneBytes: number
    totalBytes: number
    bytesPerSecond: number
    secondsLeft: number | null
  } | null
  /** with an action it is retried; without, the last one has failed */
  problem: string | null
  /** what a cutover is expected to copy while the VM is down */
  atCutover: 'nothing' | 'changes' | 'stream' | 'everything'
  copiedAt: string | null
  lastTest: WaveTestResult | null
  /** that the guest had in VMware before its cutover */
  addresses: string[]
  notes: string[]
  taskId: string | null
  testVmId: string | null
  vmId: string | null
}

export type WaveVmCheck = {
  /** its ID in VMware */
  ref: string
  /** in VMware */
  name: string
  /** what is copied while it is down; null if unknown */
  method: 'nothing' | 'changes' | 'stream' | 'everything' | null
  /** for that copy, at an assumed speed; null if unknown */
  copySeconds: number | null
  /** what to expect, in words */
  downtime: string
  willStart: boolean
  /** with any of these, it is refused before it is shut down */
  obstacles: string[]
  warnings: string[]
}

export type WebhookTemplate = {
  /** decides the content type and the escaping */
  format: 'json' | 'form' | 'xml' | 'text'
  /** with placeholders in double braces: subject, text, severity, url, source, sender and id */
  body: string
}

export type Weekday = 'sunday' | 'monday' | 'tuesday' | 'wednesday' | 'thursday' | 'friday' | 'saturday'

export type WindowsCustomisation = {
  /** up to 15 characters; the VM's name when absent. Several clones get numbers */
  computerName?: string | undefined
  /** local administrator to create */
  user?: string | undefined
  /** for this user and the built-in Administrator */
  password: string
  /** not for evaluation ISOs */
  productKey?: string | undefined
  /** must be on the ISO, or in the template */
  language?: string | undefined
  /** keyboard layout and formats; the language when absent */
  locale?: string | undefined
  /** the host's time zone, as `tzutil /l` names it */
  timeZone?: string | undefined
  /** for the adapters in their order; DHCP for null and the rest. Several clones get consecutive addresses */
  networks?: Array<GuestNetworkInput | null> | undefined
  /** Active Directory domain to join */
  domain?: WindowsDomain | undefined
}

export type WindowsDomain = {
  name: string
  /** account that may join computers: name, DOMAIN\name or name@domain */
  user: string
  password: string
  /** such as OU=Servers,DC=corp,DC=example,DC=org */
  organisationalUnit?: string | undefined
}

export type WindowsInstallation = {
  /** up to 15 characters; the VM's name when absent. Several clones get numbers */
  computerName?: string | undefined
  /** local administrator to create */
  user?: string | undefined
  /** for this user and the built-in Administrator */
  password: string
  /** not for evaluation ISOs */
  productKey?: string | undefined
  /** must be on the ISO, or in the template */
  language?: string | undefined
  /** keyboard layout and formats; the language when absent */
  locale?: string | undefined
  /** the host's time zone, as `tzutil /l` names it */
  timeZone?: string | undefined
  /** for the adapters in their order; DHCP for null and the rest. Several clones get consecutive addresses */
  networks?: Array<GuestNetworkInput | null> | undefined
  /** Active Directory domain to join */
  domain?: WindowsDomain | undefined
  version: 'server-2025' | 'server-2022' | 'server-2019' | 'windows-11' | 'windows-10'
  /** name or index of an image on the ISO; Pro, or Standard with Desktop Experience, when absent */
  edition?: string | undefined
}

export type WipeDisk = {
  /** the id of the disk, as confirmation: everything on it will be lost */
  confirm: string
}

export type WorkerState = {
  name: string
  title: string
  status: 'waiting' | 'running' | 'failing' | 'unused' | 'done'
  runs: number
  runningSince: string | null
  lastSuccessAt: string | null
  lastError: {
    at: string
    message: string
  } | null
  failingSince: string | null
  raisesAlert: boolean
}

export type Zone = {
  name: string
  /** the names of its hosts */
  hosts: string[]
  votes: number
  /** the other hosts have too few votes to survive its loss */
  neededForQuorum: boolean
}

export type ZoneFailurePreview = {
  zone: string
  hostIds: string[]
  /** Null for a standalone host */
  keepsQuorum: boolean | null
  /** Those that restart are in start order */
  vms: AffectedVm[]
}

/** the projects in which `tags` select VMs; by default only `default` */
export type newTagProjects = {
  /** `all-except` includes projects that are created later */
  scope?: 'only' | 'all-except' | undefined
  projectIds?: string[] | undefined
}

/** the projects in which `tags` select VMs; all when absent */
export type tagProjects = {
  /** `all-except` includes projects that are created later */
  scope: 'only' | 'all-except'
  projectIds: string[]
}

/** the projects in which `tags` select VMs; all when absent */
export type tagProjectsInput = {
  /** `all-except` includes projects that are created later */
  scope?: 'only' | 'all-except' | undefined
  projectIds?: string[] | undefined
}

/** By method, and by path below `/api/v1`. */
export interface Operations {
  GET: {
    '/account/permissions': {
      request: {
        query: {
          resourceId: string
        }
      }
      response: OwnPermissions
    }
    '/account/ssh-keys': {
      request: unknown
      response: AccountSshKeys
      etag: true
    }
    '/account/tokens': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
        }
      }
      response: ApiTokenList
    }
    '/account/two-factor': {
      request: unknown
      response: TwoFactorStatus
    }
    '/alert-rules': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: AlertRuleList
    }
    '/alert-rules/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: AlertRule
      etag: true
    }
    '/alerts': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          present?: boolean | undefined
        }
      }
      response: AlertList
    }
    '/audit': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
        }
      }
      response: AuditList
    }
    '/audit/export': {
      request: {
        query?: {
          since?: string | string | undefined
          until?: string | string | undefined
          hostId?: string | undefined
          status?: string | undefined
          user?: string | undefined
          object?: string | undefined
          search?: string | undefined
          format?: 'jsonl' | 'csv' | undefined
        }
      }
      response: Blob
    }
    '/backup-jobs': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: BackupJobList
    }
    '/backup-jobs/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: BackupJob
      etag: true
    }
    '/backup-targets': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: BackupTargetList
    }
    '/backup-targets/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: BackupTarget
      etag: true
    }
    '/backup-targets/{id}/backups/{backupId}': {
      request: {
        params: {
          id: string
          backupId: string
        }
      }
      response: BackupDetails
    }
    '/backup-targets/{id}/backups/{backupId}/screenshot': {
      request: {
        params: {
          id: string
          backupId: string
        }
      }
      response: Blob
    }
    '/backup-targets/{id}/settings': {
      request: {
        params: {
          id: string
        }
      }
      response: BackedUpSettings
    }
    '/backup-targets/{id}/settings/{reportId}/preview': {
      request: {
        params: {
          id: string
          reportId: string
        }
      }
      response: SettingsRestorePreview
    }
    '/backups': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          vmId?: string | undefined
          backupTargetId?: string | undefined
          backupJobId?: string | undefined
        }
      }
      response: BackupList
    }
    '/backups/coverage': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          vmId?: string | undefined
          timeZone?: string | undefined
        }
      }
      response: BackupCoverageList
    }
    '/certificate': {
      request: {
        query?: {
          hostId?: string | undefined
        }
      }
      response: Certificate
      etag: true
    }
    '/certificate/acme': {
      request: {
        query?: {
          hostId?: string | undefined
        }
      }
      response: Acme
      etag: true
    }
    '/changes': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
        }
      }
      response: ChangeList
    }
    '/changes/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Change
    }
    '/cloud-images': {
      request: unknown
      response: ListCloudImagesResponse
    }
    '/cluster': {
      request: unknown
      response: Cluster
      etag: true
    }
    '/cluster/balancing': {
      request: unknown
      response: Balancing
      etag: true
    }
    '/cluster/bmcs': {
      request: unknown
      response: BmcList
      etag: true
    }
    '/cluster/code': {
      request: unknown
      response: GetJoinCodeResponse
    }
    '/cluster/failover-capacity': {
      request: unknown
      response: FailoverCapacity
      etag: true
    }
    '/cluster/force-quorum-preview': {
      request: unknown
      response: ForceQuorumPreview
    }
    '/cluster/found': {
      request: unknown
      response: ListDiscoveredHostsResponse
    }
    '/cluster/high-availability': {
      request: unknown
      response: FailoverState
      etag: true
    }
    '/cluster/host-networks': {
      request: unknown
      response: HostNetworkOverview
      etag: true
    }
    '/cluster/iscsi': {
      request: unknown
      response: ClusterIscsi
    }
    '/cluster/keys': {
      request: unknown
      response: ClusterKeys
    }
    '/cluster/map': {
      request: unknown
      response: ClusterMap
    }
    '/cluster/member-keys': {
      request: unknown
      response: MemberKeyStatus
    }
    '/cluster/members/{id}/failure-preview': {
      request: {
        params: {
          id: string
        }
      }
      response: FailurePreview
    }
    '/cluster/members/{id}/removal-preview': {
      request: {
        params: {
          id: string
        }
      }
      response: PreviewClusterMemberRemovalResponse
    }
    '/cluster/members/{id}/vm-recovery': {
      request: {
        params: {
          id: string
        }
        query?: {
          targetId?: string | undefined
          start?: boolean | undefined
        }
      }
      response: VmRecoveryPreview
    }
    '/cluster/migration': {
      request: unknown
      response: MigrationSettings
      etag: true
    }
    '/cluster/placement-preview': {
      request: {
        query?: {
          cpus?: number | undefined
          memoryMiB?: number | undefined
          cpuModel?: CpuModel | undefined
          hardwareVirtualisation?: boolean | undefined
          diskGiB?: number | undefined
          poolId?: string | undefined
          images?: string | undefined
          networks?: string | undefined
          tags?: string | undefined
          projectId?: string | undefined
          placement?: 'spread' | 'pack' | undefined
        }
      }
      response: PlacementPreview
    }
    '/cluster/placement-rules': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: PlacementRuleList
    }
    '/cluster/placement-rules/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: PlacementRule
      etag: true
    }
    '/cluster/removal-notice': {
      request: {
        query: {
          host: string
          proof: string
        }
      }
      response: RemovalNotice
    }
    '/cluster/rolling-restart': {
      request: unknown
      response: RollingState
    }
    '/cluster/rolling-restart/check': {
      request: {
        query?: {
          update?: boolean | undefined
        }
      }
      response: RollingCheck
    }
    '/cluster/storage-fencing': {
      request: unknown
      response: PoolFencingList
    }
    '/cluster/summary': {
      request: unknown
      response: SiteSummary
    }
    '/cluster/timeline/records': {
      request: {
        query: {
          limit?: number | undefined
          pageToken?: string | undefined
          since?: string | string | undefined
          until?: string | string | undefined
          hostId?: string | undefined
          status?: string | undefined
          user?: string | undefined
          object?: string | undefined
          search?: string | undefined
          kind?: string | undefined
          detail: number
        }
      }
      response: HeldRecords
    }
    '/cluster/timeline/report': {
      request: unknown
      response: ChainReport
    }
    '/cluster/timeline/verdict': {
      request: {
        query: {
          id: string
          seq: number
          hash: string
        }
      }
      response: ChainVerdict
    }
    '/cluster/unsafe-defaults': {
      request: unknown
      response: UnsafeDefaultList
    }
    '/cluster/update-feed': {
      request: unknown
      response: UpdateFeed
    }
    '/cluster/zones': {
      request: unknown
      response: ListZonesResponse
    }
    '/cluster/zones/{name}/failure-preview': {
      request: {
        params: {
          name: string
        }
      }
      response: ZoneFailurePreview
    }
    '/deleted-items': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
          projectId?: string | undefined
        }
      }
      response: DeletedItemList
    }
    '/deleted-items/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: DeletedItem
    }
    '/effective-access': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          projectId?: string | undefined
          folderId?: string | undefined
          vmId?: string | undefined
        }
      }
      response: EffectiveAccessList
    }
    '/events': {
      request: unknown
      response: Blob
    }
    '/exports': {
      request: unknown
      response: ExportList
    }
    '/exports/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Export
    }
    '/exports/{id}/content': {
      request: {
        params: {
          id: string
        }
      }
      response: Blob
      etag: true
    }
    '/file-restores': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          hostId?: string | undefined
        }
      }
      response: FileRestoreList
    }
    '/file-restores/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: FileRestore
    }
    '/file-restores/{id}/content': {
      request: {
        params: {
          id: string
        }
        query: {
          fileSystem: string
          path?: string | undefined
          format?: 'zip' | 'tar' | undefined
        }
      }
      response: Blob
    }
    '/file-restores/{id}/files': {
      request: {
        params: {
          id: string
        }
        query: {
          limit?: number | undefined
          pageToken?: string | undefined
          fileSystem: string
          path?: string | undefined
          search?: string | undefined
        }
      }
      response: BackupFileList
    }
    '/folders': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
          projectId?: string | undefined
        }
      }
      response: FolderList
    }
    '/folders/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Folder
      etag: true
    }
    '/former-sites': {
      request: unknown
      response: FormerSiteList
    }
    '/grants': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: GrantList
    }
    '/grants/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Grant
      etag: true
    }
    '/hosts': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: HostList
    }
    '/hosts/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Host
      etag: true
    }
    '/hosts/{id}/disks': {
      request: {
        params: {
          id: string
        }
      }
      response: HostDisks
    }
    '/hosts/{id}/extensions': {
      request: {
        params: {
          id: string
        }
      }
      response: HostExtensions
    }
    '/hosts/{id}/extensions/{name}/content': {
      request: {
        params: {
          id: string
          name: ExtensionName
        }
        query?: {
          version?: string | undefined
        }
      }
      response: Blob
    }
    '/hosts/{id}/failover-preview': {
      request: {
        params: {
          id: string
        }
      }
      response: HostFailoverPreview
    }
    '/hosts/{id}/firewall': {
      request: {
        params: {
          id: string
        }
      }
      response: Firewall
      etag: true
    }
    '/hosts/{id}/guest-shutdown': {
      request: {
        params: {
          id: string
        }
      }
      response: GuestShutdown
      etag: true
    }
    '/hosts/{id}/hardware': {
      request: {
        params: {
          id: string
        }
      }
      response: Inventory
      etag: true
    }
    '/hosts/{id}/hardware/health': {
      request: {
        params: {
          id: string
        }
      }
      response: ComponentHealth
    }
    '/hosts/{id}/health': {
      request: {
        params: {
          id: string
        }
      }
      response: HealthReport
    }
    '/hosts/{id}/host-networks': {
      request: {
        params: {
          id: string
        }
      }
      response: HostNetworkState
    }
    '/hosts/{id}/identity': {
      request: {
        params: {
          id: string
        }
      }
      response: SystemIdentity
    }
    '/hosts/{id}/interface-tuning': {
      request: {
        params: {
          id: string
        }
      }
      response: InterfaceTuning
      etag: true
    }
    '/hosts/{id}/iscsi': {
      request: {
        params: {
          id: string
        }
      }
      response: HostIscsi
    }
    '/hosts/{id}/iscsi/targets/{targetId}/disconnect-check': {
      request: {
        params: {
          id: string
          targetId: string
        }
      }
      response: DisconnectCheck
    }
    '/hosts/{id}/kernel': {
      request: {
        params: {
          id: string
        }
      }
      response: KernelSettings
      etag: true
    }
    '/hosts/{id}/keyboard': {
      request: {
        params: {
          id: string
        }
      }
      response: HostKeyboard
      etag: true
    }
    '/hosts/{id}/log-forwarding': {
      request: {
        params: {
          id: string
        }
      }
      response: Forward
      etag: true
    }
    '/hosts/{id}/logs': {
      request: {
        params: {
          id: string
        }
        query?: {
          unit?: string | undefined
          priority?: number | undefined
          boot?: string | undefined
          since?: string | undefined
          until?: string | undefined
          text?: string | undefined
          limit?: number | undefined
          pageToken?: string | undefined
        }
      }
      response: LogPage
    }
    '/hosts/{id}/logs/follow': {
      request: {
        params: {
          id: string
        }
        query?: {
          unit?: string | undefined
          priority?: number | undefined
          text?: string | undefined
          after?: string | undefined
        }
      }
      response: Blob
    }
    '/hosts/{id}/logs/sources': {
      request: {
        params: {
          id: string
        }
      }
      response: LogSources
    }
    '/hosts/{id}/maintenance': {
      request: {
        params: {
          id: string
        }
        query?: {
          copyDisks?: boolean | undefined
        }
      }
      response: HostMaintenancePreview
    }
    '/hosts/{id}/management-network': {
      request: {
        params: {
          id: string
        }
      }
      response: ManagementNetwork
      etag: true
    }
    '/hosts/{id}/metrics': {
      request: {
        params: {
          id: string
        }
        query?: {
          seconds?: number | undefined
          end?: number | undefined
        }
      }
      response: Metrics
    }
    '/hosts/{id}/mirror': {
      request: {
        params: {
          id: string
        }
      }
      response: HostMirror
    }
    '/hosts/{id}/network-boot': {
      request: {
        params: {
          id: string
        }
      }
      response: NetworkBoot
      etag: true
    }
    '/hosts/{id}/network-boot/machines': {
      request: {
        params: {
          id: string
        }
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
        }
      }
      response: MachineList
    }
    '/hosts/{id}/nvme': {
      request: {
        params: {
          id: string
        }
      }
      response: HostNvme
    }
    '/hosts/{id}/restart-check': {
      request: {
        params: {
          id: string
        }
        query?: {
          updateBytes?: number | undefined
        }
      }
      response: HostRestartCheck
    }
    '/hosts/{id}/security': {
      request: {
        params: {
          id: string
        }
      }
      response: HostSecurity
    }
    '/hosts/{id}/self-test': {
      request: {
        params: {
          id: string
        }
      }
      response: HostSelfTest
    }
    '/hosts/{id}/self-test/report': {
      request: {
        params: {
          id: string
        }
      }
      response: SelfTestReport
    }
    '/hosts/{id}/storage-adapters': {
      request: {
        params: {
          id: string
        }
      }
      response: HostStorageAdapters
    }
    '/hosts/{id}/support-bundles': {
      request: {
        params: {
          id: string
        }
      }
      response: SupportBundles
    }
    '/hosts/{id}/support-bundles/{bundleId}/content': {
      request: {
        params: {
          id: string
          bundleId: string
        }
      }
      response: Blob
    }
    '/hosts/{id}/terminal': {
      request: {
        params: {
          id: string
        }
      }
      response: HostTerminal
    }
    '/hosts/{id}/terminal/shell': {
      request: {
        params: {
          id: string
        }
      }
      response: undefined
    }
    '/hosts/{id}/time': {
      request: {
        params: {
          id: string
        }
      }
      response: HostTime
      etag: true
    }
    '/hosts/{id}/time-zones': {
      request: {
        params: {
          id: string
        }
      }
      response: TimeZones
    }
    '/hosts/{id}/update': {
      request: {
        params: {
          id: string
        }
      }
      response: HostUpdate
    }
    '/hosts/{id}/update/bundle/content': {
      request: {
        params: {
          id: string
        }
      }
      response: Blob
    }
    '/hosts/{id}/ups': {
      request: {
        params: {
          id: string
        }
      }
      response: HostUps
      etag: true
    }
    '/hosts/{id}/usb-drives': {
      request: {
        params: {
          id: string
        }
      }
      response: UsbDiskList
    }
    '/hosts/{id}/volume-groups': {
      request: {
        params: {
          id: string
        }
      }
      response: HostVolumeGroups
    }
    '/images': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
          projectId?: string | undefined
        }
      }
      response: ImageList
    }
    '/images/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Image
      etag: true
    }
    '/images/{id}/content': {
      request: {
        params: {
          id: string
        }
      }
      response: Blob
    }
    '/import-waves': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: ImportWaveList
    }
    '/import-waves/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: ImportWave
      etag: true
    }
    '/import-waves/{id}/screenshot': {
      request: {
        params: {
          id: string
        }
        query: {
          vm: string
          at?: string | undefined
        }
      }
      response: Blob
    }
    '/installation': {
      request: {
        query?: {
          hostId?: string | undefined
        }
      }
      response: Installation
    }
    '/metrics': {
      request: unknown
      response: Blob
    }
    '/metrics/dashboards/{dashboard}': {
      request: {
        params: {
          dashboard: 'cluster' | 'hosts' | 'vms'
        }
      }
      response: Record<string, unknown>
    }
    '/metrics/rules': {
      request: unknown
      response: Blob
    }
    '/metrics/targets': {
      request: {
        query?: {
          domain?: string | undefined
        }
      }
      response: Array<{
        targets: string[]
        labels: Record<string, string>
      }>
    }
    '/metrics/zabbix-template': {
      request: unknown
      response: Blob
    }
    '/monitoring/heat-maps/hosts': {
      request: {
        query?: {
          metric?: 'cpuPercent' | 'cpuWaitPercent' | 'memoryPercent' | 'memoryUsedBytes' | 'memoryWaitPercent' | 'diskReadBytesPerSecond' | 'diskWriteBytesPerSecond' | 'diskReadOpsPerSecond' | 'diskWriteOpsPerSecond' | 'diskReadLatencyMs' | 'diskWriteLatencyMs' | 'diskWaitPercent' | 'netRxBytesPerSecond' | 'netTxBytesPerSecond' | undefined
          seconds?: number | undefined
          end?: number | undefined
          limit?: number | undefined
        }
      }
      response: HeatMap
    }
    '/monitoring/heat-maps/vms': {
      request: {
        query?: {
          metric?: 'cpuPercent' | 'cpuWaitPercent' | 'memoryPercent' | 'memoryUsedBytes' | 'memoryWaitPercent' | 'swapInBytesPerSecond' | 'diskReadBytesPerSecond' | 'diskWriteBytesPerSecond' | 'diskReadOpsPerSecond' | 'diskWriteOpsPerSecond' | 'diskReadLatencyMs' | 'diskWriteLatencyMs' | 'diskWaitPercent' | 'netRxBytesPerSecond' | 'netTxBytesPerSecond' | undefined
          seconds?: number | undefined
          end?: number | undefined
          limit?: number | undefined
        }
      }
      response: HeatMap
    }
    '/monitoring/pools': {
      request: unknown
      response: PoolForecastList
    }
    '/monitoring/vms': {
      request: {
        query?: {
          poolId?: string | undefined
          slow?: boolean | undefined
        }
      }
      response: VmLoadList
    }
    '/network-adapters': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          id?: string | undefined
          vmId?: string | undefined
          securityGroupId?: string | undefined
        }
      }
      response: NetworkAdapterList
    }
    '/network-trace': {
      request: {
        query?: {
          fromAdapter?: string | undefined
          fromAddress?: string | undefined
          toAdapter?: string | undefined
          toAddress?: string | undefined
          protocol?: string | undefined
          port?: number | undefined
        }
      }
      response: NetworkTrace
    }
    '/networks': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
          projectId?: string | undefined
        }
      }
      response: NetworkList
    }
    '/networks/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Network
      etag: true
    }
    '/networks/{id}/leases': {
      request: {
        params: {
          id: string
        }
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
        }
      }
      response: LeaseList
    }
    '/notification-channels': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: NotificationChannelList
    }
    '/notification-channels/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: NotificationChannel
      etag: true
    }
    '/nvme-subsystems': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: NvmeSubsystemList
    }
    '/nvme-subsystems/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: NvmeSubsystem
      etag: true
    }
    '/openapi.json': {
      request: unknown
      response: unknown
    }
    '/pools': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: ListPoolsResponse
    }
    '/pools/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Pool
      etag: true
    }
    '/pools/{id}/cluster': {
      request: {
        params: {
          id: string
        }
      }
      response: CephCluster
    }
    '/pools/{id}/fencing': {
      request: {
        params: {
          id: string
        }
      }
      response: PoolFencing
      etag: true
    }
    '/pools/{id}/metrics': {
      request: {
        params: {
          id: string
        }
        query?: {
          seconds?: number | undefined
          end?: number | undefined
        }
      }
      response: Metrics
    }
    '/pools/{id}/other-volumes': {
      request: {
        params: {
          id: string
        }
      }
      response: OtherVolumeList
    }
    '/pools/{id}/proxmox-backups': {
      request: {
        params: {
          id: string
        }
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
        }
      }
      response: ProxmoxBackupList
    }
    '/prices': {
      request: unknown
      response: Prices
      etag: true
    }
    '/projects': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: ProjectList
    }
    '/projects/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Project
      etag: true
    }
    '/projects/{id}/quota': {
      request: {
        params: {
          id: string
        }
      }
      response: ProjectQuota
      etag: true
    }
    '/projects/{id}/usage': {
      request: {
        params: {
          id: string
        }
        query?: {
          from?: string | undefined
          to?: string | undefined
        }
      }
      response: UsageReport
    }
    '/projects/{id}/usage/export': {
      request: {
        params: {
          id: string
        }
        query?: {
          from?: string | undefined
          to?: string | undefined
        }
      }
      response: Blob
    }
    '/recovery-plans': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: RecoveryPlanList
    }
    '/recovery-plans/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: RecoveryPlan
      etag: true
    }
    '/recovery-plans/{id}/runs': {
      request: {
        params: {
          id: string
        }
      }
      response: RecoveryRunList
    }
    '/recovery-plans/{id}/screenshot': {
      request: {
        params: {
          id: string
        }
        query: {
          run: number
          vm: string
        }
      }
      response: Blob
    }
    '/replication-targets': {
      request: {
        query?: {
          siteId?: string | undefined
        }
      }
      response: ReplicationTargets
    }
    '/replications': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: ReplicationList
    }
    '/replications/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Replication
      etag: true
    }
    '/resource-pools': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: ResourcePoolList
    }
    '/resource-pools/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: ResourcePool
      etag: true
    }
    '/roles': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: RoleList
    }
    '/roles/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: AccessRole
      etag: true
    }
    '/routers': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: RouterList
    }
    '/routers/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Router
      etag: true
    }
    '/schedules': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: ScheduleList
    }
    '/schedules/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: VmSchedule
      etag: true
    }
    '/security-groups': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
          projectId?: string | undefined
        }
      }
      response: SecurityGroupList
    }
    '/security-groups/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: SecurityGroup
      etag: true
    }
    '/security-groups/{id}/hits': {
      request: {
        params: {
          id: string
        }
      }
      response: SecurityHitsList
    }
    '/security-groups/{id}/log': {
      request: {
        params: {
          id: string
        }
        query?: {
          limit?: number | undefined
        }
      }
      response: SecurityLog
    }
    '/session': {
      request: unknown
      response: Session
    }
    '/session/saml': {
      request: unknown
      response: SsoRedirect
    }
    '/session/single-sign-on': {
      request: unknown
      response: SsoRedirect
    }
    '/sessions': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
        }
      }
      response: ActiveSessionList
    }
    '/settings/audit-retention': {
      request: unknown
      response: AuditRetention
      etag: true
    }
    '/settings/customer-port': {
      request: unknown
      response: CustomerPortSettings
      etag: true
    }
    '/settings/downloads': {
      request: unknown
      response: DownloadSettings
      etag: true
    }
    '/settings/ldap': {
      request: unknown
      response: LdapSettings
      etag: true
    }
    '/settings/ldap/user': {
      request: {
        query: {
          username: string
        }
      }
      response: LdapUser
    }
    '/settings/memory': {
      request: unknown
      response: MemorySettings
      etag: true
    }
    '/settings/proxy': {
      request: unknown
      response: ProxySettings
      etag: true
    }
    '/settings/recycle-bin': {
      request: unknown
      response: RecycleBinSettings
      etag: true
    }
    '/settings/recycle-bin/undo-period': {
      request: {
        query?: {
          projectId?: string | undefined
        }
      }
      response: UndoPeriod
    }
    '/settings/saml': {
      request: unknown
      response: SamlSettings
      etag: true
    }
    '/settings/saml/status': {
      request: unknown
      response: SamlStatus
    }
    '/settings/secrets': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          scope?: 'all' | 'host' | undefined
        }
      }
      response: SecretInfoList
    }
    '/settings/security': {
      request: unknown
      response: SecuritySettings
      etag: true
    }
    '/settings/security/recommendations': {
      request: unknown
      response: SecurityRecommendations
    }
    '/settings/single-sign-on': {
      request: unknown
      response: SsoSettings
      etag: true
    }
    '/settings/two-factor': {
      request: unknown
      response: TwoFactorSettings
      etag: true
    }
    '/settings/update-feed': {
      request: unknown
      response: UpdateFeedSettings
      etag: true
    }
    '/setup': {
      request: unknown
      response: SetupStatus
    }
    '/silences': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: SilenceList
    }
    '/silences/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Silence
      etag: true
    }
    '/sites': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: SiteList
    }
    '/sites/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Site
      etag: true
    }
    '/sites/{id}/dependents': {
      request: {
        params: {
          id: string
        }
      }
      response: SiteDependents
    }
    '/sites/{id}/vms': {
      request: {
        params: {
          id: string
        }
        query?: {
          search?: string | undefined
        }
      }
      response: SiteVms
    }
    '/snapshots': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
          name?: string | undefined
        }
      }
      response: SnapshotOfVmList
    }
    '/standby-vms': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: StandbyVmList
    }
    '/standby-vms/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: StandbyVm
      etag: true
    }
    '/standby-vms/{id}/recovery-points': {
      request: {
        params: {
          id: string
        }
      }
      response: RecoveryPointList
    }
    '/tasks': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          status?: TaskStatus | undefined
          target?: string | undefined
        }
      }
      response: TaskList
    }
    '/tasks/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          wait?: number | undefined
        }
      }
      response: Task
    }
    '/timeline': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          since?: string | string | undefined
          until?: string | string | undefined
          hostId?: string | undefined
          status?: string | undefined
          user?: string | undefined
          object?: string | undefined
          search?: string | undefined
          kind?: string | undefined
        }
      }
      response: Timeline
    }
    '/tokens': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: ApiTokenList
    }
    '/uploads': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
          projectId?: string | undefined
        }
      }
      response: UploadList
    }
    '/uploads/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Upload
    }
    '/usage': {
      request: {
        query?: {
          from?: string | undefined
          to?: string | undefined
        }
      }
      response: UsageReport
    }
    '/usage/export': {
      request: {
        query?: {
          from?: string | undefined
          to?: string | undefined
        }
      }
      response: Blob
    }
    '/user-groups': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: UserGroupList
    }
    '/user-groups/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: UserGroup
      etag: true
    }
    '/users': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: UserList
    }
    '/users/{name}': {
      request: {
        params: {
          name: string
        }
      }
      response: User
      etag: true
    }
    '/vms': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
          projectId?: string | undefined
          name?: string | undefined
          power?: PowerState | undefined
          hostId?: string | undefined
          folderId?: string | undefined
          agent?: AgentStatus | undefined
          minFileSystemPercent?: number | undefined
          minClockOffsetSeconds?: number | undefined
          tag?: string[] | undefined
        }
      }
      response: VmList
    }
    '/vms/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Vm
      etag: true
    }
    '/vms/{id}/clone-preview': {
      request: {
        params: {
          id: string
        }
        query?: {
          tag?: string[] | undefined
          folderId?: string | undefined
        }
      }
      response: VmClonePreview
    }
    '/vms/{id}/cloud-init/user-data': {
      request: {
        params: {
          id: string
        }
      }
      response: UserData
    }
    '/vms/{id}/console/serial': {
      request: {
        params: {
          id: string
        }
      }
      response: undefined
    }
    '/vms/{id}/console/vnc': {
      request: {
        params: {
          id: string
        }
      }
      response: undefined
    }
    '/vms/{id}/diagnosis': {
      request: {
        params: {
          id: string
        }
      }
      response: VmDiagnosis
    }
    '/vms/{id}/guest': {
      request: {
        params: {
          id: string
        }
      }
      response: Guest
    }
    '/vms/{id}/guest/file': {
      request: {
        params: {
          id: string
        }
        query: {
          path: string
        }
      }
      response: Blob
    }
    '/vms/{id}/metrics': {
      request: {
        params: {
          id: string
        }
        query?: {
          seconds?: number | undefined
          end?: number | undefined
        }
      }
      response: Metrics
    }
    '/vms/{id}/move-options': {
      request: {
        params: {
          id: string
        }
      }
      response: VmMoveOptions
    }
    '/vms/{id}/relations': {
      request: {
        params: {
          id: string
        }
      }
      response: VmRelations
    }
    '/vms/{id}/scheduled-runs': {
      request: {
        params: {
          id: string
        }
      }
      response: ScheduledRunList
    }
    '/vms/{id}/screenshot': {
      request: {
        params: {
          id: string
        }
      }
      response: Blob
    }
    '/vms/{id}/secure-boot': {
      request: {
        params: {
          id: string
        }
      }
      response: VmSecureBoot
    }
    '/vms/{id}/site-failover': {
      request: {
        params: {
          id: string
        }
      }
      response: VmSiteFailover
    }
    '/vms/{id}/site-options': {
      request: {
        params: {
          id: string
        }
        query: {
          siteId: string
        }
      }
      response: VmSiteOptions
    }
    '/vms/{id}/snapshot-schedule': {
      request: {
        params: {
          id: string
        }
      }
      response: SnapshotScheduleView
      etag: true
    }
    '/vms/{id}/snapshots': {
      request: {
        params: {
          id: string
        }
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: SnapshotList
      etag: true
    }
    '/vms/{id}/windows-setup': {
      request: {
        params: {
          id: string
        }
      }
      response: VmWindowsSetup
    }
    '/vmware-capacity': {
      request: unknown
      response: VmwareCapacity
    }
    '/vmware-certificate': {
      request: {
        query: {
          address: string
        }
      }
      response: VmwareCertificate
    }
    '/vmware-sources': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: VmwareSourceList
    }
    '/vmware-sources/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: VmwareSource
      etag: true
    }
    '/vmware-sources/{id}/assessment': {
      request: {
        params: {
          id: string
        }
        query?: {
          hosts?: number | undefined
          hostThreads?: number | undefined
          hostMemoryGiB?: number | undefined
          storageGiB?: number | undefined
          mibPerSecond?: number | undefined
          refresh?: boolean | undefined
        }
      }
      response: VmwareAssessment
    }
    '/vmware-sources/{id}/mapping': {
      request: {
        params: {
          id: string
        }
      }
      response: VmwareMapping
    }
    '/vmware-sources/{id}/vms': {
      request: {
        params: {
          id: string
        }
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: AssessedVmList
    }
    '/vmware-windows-script': {
      request: unknown
      response: Blob
    }
    '/volumes': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
          projectId?: string | undefined
          poolId?: string | undefined
          attached?: boolean | undefined
        }
      }
      response: VolumeList
    }
    '/volumes/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Volume
      etag: true
    }
    '/volumes/{id}/move-preview': {
      request: {
        params: {
          id: string
        }
        query: {
          poolId: string
        }
      }
      response: VolumeMovePreview
    }
    '/vpns': {
      request: {
        query?: {
          limit?: number | undefined
          pageToken?: string | undefined
          exactName?: string | undefined
        }
      }
      response: VpnList
    }
    '/vpns/{id}': {
      request: {
        params: {
          id: string
        }
      }
      response: Vpn
      etag: true
    }
  }
  POST: {
    '/account/actions/change-password': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ChangePasswordRequest
      }
      response: Session
    }
    '/account/tokens': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PersonalTokenCreate
      }
      response: ApiTokenCreated
    }
    '/account/two-factor/actions/add-passkey': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PasskeyConfirmation
      }
      response: FactorAdded
    }
    '/account/two-factor/actions/add-totp': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: TotpConfirmation
      }
      response: FactorAdded
    }
    '/account/two-factor/actions/begin-passkey': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PasswordConfirmation
      }
      response: PasskeyEnrolment
    }
    '/account/two-factor/actions/begin-totp': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PasswordConfirmation
      }
      response: TotpEnrolment
    }
    '/account/two-factor/actions/remove-factor': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: FactorRemoval
      }
      response: undefined
    }
    '/account/two-factor/actions/replace-recovery-codes': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PasswordConfirmation
      }
      response: RecoveryCodes
    }
    '/alert-rules': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: AlertRuleCreate
        idempotencyKey?: string
      }
      response: AlertRule
      etag: true
    }
    '/alerts/{id}/actions/acknowledge': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: AlertAcknowledge
        idempotencyKey?: string
      }
      response: Alert
    }
    '/audit/actions/verify': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-jobs': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: BackupJobCreate
        idempotencyKey?: string
      }
      response: BackupJob
      etag: true
    }
    '/backup-jobs/{id}/actions/run': {
      request: {
        params: {
          id: string
        }
        query?: {
          hostId?: string | undefined
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: BackupTargetCreate
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/actions/change-passphrase': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: BackupPassphraseChange
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/actions/copy': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: BackupsCopy
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/actions/delete-backups': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: BackupsDelete
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/actions/eject': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/actions/maintain': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/actions/repair': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/actions/rescan': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/actions/revoke-passphrase': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/actions/verify': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/backups/{backupId}/actions/boot-test': {
      request: {
        params: {
          id: string
          backupId: string
        }
        query?: {
          hostId?: string | undefined
          acceptLoss?: string | undefined
        }
        body: BackupBootTestStart
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/backups/{backupId}/actions/browse': {
      request: {
        params: {
          id: string
          backupId: string
        }
        query?: {
          hostId?: string | undefined
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/backups/{backupId}/actions/hold': {
      request: {
        params: {
          id: string
          backupId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: BackupHoldCreate
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/backups/{backupId}/actions/release-hold': {
      request: {
        params: {
          id: string
          backupId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/backups/{backupId}/actions/restore': {
      request: {
        params: {
          id: string
          backupId: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        body: VmRestore
        idempotencyKey?: string
      }
      response: VmRestorePreview | TaskAccepted
    }
    '/backup-targets/{id}/drives': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: BackupDrive
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/backup-targets/{id}/settings/{reportId}/actions/restore': {
      request: {
        params: {
          id: string
          reportId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: SettingsRestore
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/certificate/acme/actions/order': {
      request: {
        query?: {
          hostId?: string | undefined
          acceptLoss?: string | undefined
        }
        body: AcmeOrder
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/certificate/actions/renew': {
      request: {
        query?: {
          hostId?: string | undefined
          acceptLoss?: string | undefined
        }
        body: CertificateRenewal
        idempotencyKey?: string
      }
      response: Change
    }
    '/changes/{id}/actions/confirm': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: Change
    }
    '/changes/{id}/actions/revert': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: Change
    }
    '/cluster/actions/confirm-update': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: Cluster
    }
    '/cluster/actions/continue-alone': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ConfirmName
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/cluster/actions/join': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: JoinRequest
      }
      response: TaskAccepted
    }
    '/cluster/actions/rotate-keys': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/cluster/balancing/actions/apply': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: BalancingApply
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/cluster/code': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: JoinCode
    }
    '/cluster/host-networks/actions/test': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: HostNetworkTestRequest
        idempotencyKey?: string
      }
      response: HostNetworkTest
    }
    '/cluster/iscsi/targets': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ConnectTarget
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/cluster/member-keys/actions/step': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: KeyStep
      }
      response: MemberKeyStatus
    }
    '/cluster/members': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: JoinRequest
      }
      response: TaskAccepted
    }
    '/cluster/members/{id}/actions/declare-gone': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: LostHostRemoval
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/cluster/members/{id}/actions/reconnect': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: MemberAddress
        idempotencyKey?: string
      }
      response: Cluster
    }
    '/cluster/members/{id}/actions/recover-vms': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmRecovery
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/cluster/members/{id}/bmc/actions/test': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: BmcTestRequest
        idempotencyKey?: string
      }
      response: BmcTest
    }
    '/cluster/pairing': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PairingRequest
      }
      response: PairingResponse
    }
    '/cluster/pairing/admission': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PairingToken
      }
      response: JoinAdmission
    }
    '/cluster/pairing/join': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PairingToken
      }
      response: JoinedHost
    }
    '/cluster/pairing/overview': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PairingToken
      }
      response: JoinOverview
    }
    '/cluster/pairing/plan': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PairingToken
      }
      response: JoinPlan
    }
    '/cluster/placement-rules': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PlacementRuleCreate
        idempotencyKey?: string
      }
      response: PlacementRule
      etag: true
    }
    '/cluster/plans': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: JoinPlanRequest
      }
      response: JoinPlan
    }
    '/cluster/rolling-restart': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: RollingRequest
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/cluster/rolling-restart/actions/continue': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/cluster/rolling-restart/actions/stop': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: RollingState
    }
    '/cluster/timeline/copies': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ChainCopy
      }
      response: ChainHead
    }
    '/cluster/unsafe-defaults/actions/keep': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: KeepUnsafeDefaultRequest
        idempotencyKey?: string
      }
      response: undefined
    }
    '/cluster/update-feed/actions/check': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: UpdateFeed
    }
    '/cluster/update-feed/actions/install': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: FeedInstallRequest
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/deleted-items/{id}/actions/restore': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        body: DeletedItemRestore
        idempotencyKey?: string
      }
      response: DeletedItemPreview | TaskAccepted
    }
    '/folders': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: FolderCreate
        idempotencyKey?: string
      }
      response: Folder
      etag: true
    }
    '/grants': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: GrantCreate
        idempotencyKey?: string
      }
      response: Grant
      etag: true
    }
    '/hosts/{id}/actions/enter-maintenance': {
      request: {
        params: {
          id: string
        }
        query?: {
          moveVms?: boolean | undefined
          copyDisks?: boolean | undefined
          maxShutdowns?: number | undefined
          force?: boolean | undefined
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/actions/exit-maintenance': {
      request: {
        params: {
          id: string
        }
        query?: {
          returnVms?: boolean | undefined
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/actions/power-off': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: HostActionRequest
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/actions/reboot': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: HostActionRequest
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/disks/{disk}/actions/release': {
      request: {
        params: {
          id: string
          disk: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ReleaseDisk
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/disks/{disk}/actions/wipe': {
      request: {
        params: {
          id: string
          disk: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: WipeDisk
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/extensions': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: Blob
      }
      response: HostExtensions
    }
    '/hosts/{id}/host-networks/actions/test': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: HostNetworkTestRequest
        idempotencyKey?: string
      }
      response: HostNetworkProbes
    }
    '/hosts/{id}/iscsi/actions/discover': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: DiscoverTargets
      }
      response: FoundTargets
    }
    '/hosts/{id}/iscsi/actions/rescan': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: HostIscsi
    }
    '/hosts/{id}/iscsi/targets': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ConnectTarget
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/mirror/actions/replace': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ReplaceMirrorDisk
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/network-boot/actions/assign': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: AnswerFileAssignment
        idempotencyKey?: string
      }
      response: AssignedMachines
    }
    '/hosts/{id}/nvme/actions/discover': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: NvmeDiscoveryRequest
      }
      response: NvmeDiscovery
    }
    '/hosts/{id}/pools/{poolId}/actions/add-disks': {
      request: {
        params: {
          id: string
          poolId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: PoolDisks
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/pools/{poolId}/actions/remove-all-disks': {
      request: {
        params: {
          id: string
          poolId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/pools/{poolId}/actions/remove-disk': {
      request: {
        params: {
          id: string
          poolId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: CephDiskRemoval
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/security/actions/bind-tpm': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: BindTpm
      }
      response: HostSecurity
    }
    '/hosts/{id}/security/actions/confirm-recovery-key': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ConfirmRecoveryKey
      }
      response: HostSecurity
    }
    '/hosts/{id}/security/actions/enrol-keys': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: EnrolKeys
      }
      response: HostSecurity
    }
    '/hosts/{id}/security/actions/renew-recovery-key': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: RenewRecoveryKey
      }
      response: RecoveryKey
    }
    '/hosts/{id}/self-test/actions/run': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: SelfTestRun
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/storage-adapters/actions/rescan': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/support-bundles': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/update/actions/confirm': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: HostUpdate
    }
    '/hosts/{id}/update/actions/fetch': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: UpdateFetchRequest
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/update/actions/install': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: UpdateInstallRequest
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/update/actions/start-other': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: HostUpdate
    }
    '/hosts/{id}/update/bundle': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: Blob
      }
      response: HostUpdate
    }
    '/hosts/{id}/usb-drives/{disk}/actions/format': {
      request: {
        params: {
          id: string
          disk: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: WipeDisk
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/hosts/{id}/volume-groups/{group}/actions/release': {
      request: {
        params: {
          id: string
          group: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ReleaseVolumeGroup
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/images/actions/import': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ImageImport
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/images/{id}/actions/copy': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ImageCopy
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/images/{id}/actions/remove-copy': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ImageCopy
        idempotencyKey?: string
      }
      response: undefined
    }
    '/images/{id}/actions/transfer': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ProjectTransfer
        idempotencyKey?: string
      }
      response: undefined
    }
    '/import-waves': {
      request: {
        query?: {
          hostId?: string | undefined
          acceptLoss?: string | undefined
        }
        body: ImportWaveCreate
        idempotencyKey?: string
      }
      response: ImportWave
      etag: true
    }
    '/import-waves/{id}/actions/cancel': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: WaveCancel
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/import-waves/{id}/actions/check-cutover': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: WaveCutover
        idempotencyKey?: string
      }
      response: WaveCheck
    }
    '/import-waves/{id}/actions/check-return': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: WaveReturn
        idempotencyKey?: string
      }
      response: WaveCheck
    }
    '/import-waves/{id}/actions/copy': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: WaveSelection
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/import-waves/{id}/actions/cut-over': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: WaveCutover
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/import-waves/{id}/actions/end-test': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: WaveSelection
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/import-waves/{id}/actions/return': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: WaveReturn
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/import-waves/{id}/actions/test': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: WaveTestStart
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/installation': {
      request: {
        query?: {
          hostId?: string | undefined
          acceptLoss?: string | undefined
        }
        body: InstallationRequest
      }
      response: TaskAccepted
    }
    '/installation/actions/take-recovery-key': {
      request: {
        query?: {
          hostId?: string | undefined
          acceptLoss?: string | undefined
        }
      }
      response: InstallationRecoveryKey
    }
    '/installation/plan': {
      request: {
        query?: {
          hostId?: string | undefined
          acceptLoss?: string | undefined
        }
        body: InstallationAnswers
      }
      response: InstallationPlan
    }
    '/networks': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: NetworkCreate
        idempotencyKey?: string
      }
      response: Network
      etag: true
    }
    '/networks/{id}/actions/transfer': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ProjectTransfer
        idempotencyKey?: string
      }
      response: undefined
    }
    '/notification-channels': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: NotificationChannelCreate
        idempotencyKey?: string
      }
      response: NotificationChannel
      etag: true
    }
    '/notification-channels/{id}/actions/test': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: ChannelTestResult
    }
    '/nvme-subsystems': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: NvmeSubsystemCreate
        idempotencyKey?: string
      }
      response: NvmeSubsystem
      etag: true
    }
    '/pools': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PoolCreate
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/pools/{id}/actions/add-disks': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: PoolDisks
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/pools/{id}/actions/change-network': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: CephNetworkChange
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/pools/{id}/actions/change-passphrase': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: PassphraseChange
      }
      response: TaskAccepted
    }
    '/pools/{id}/actions/import-volumes': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VolumeImport
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/pools/{id}/actions/increase-copies': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: CephCopies
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/pools/{id}/actions/recover': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/pools/{id}/actions/remove-disk': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: CephDiskRemoval
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/pools/{id}/actions/remove-lost-host': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: CephHostRemoval
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/pools/{id}/actions/repair': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: CephRepair
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/pools/{id}/actions/replace-disk': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: PoolDiskReplacement
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/pools/{id}/actions/set-automatic-unlock': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: AutomaticUnlock
      }
      response: TaskAccepted
    }
    '/pools/{id}/actions/unlock': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: PoolUnlock
      }
      response: Pool
    }
    '/pools/{id}/actions/use-outdated-disk': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: OutdatedDiskUse
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/projects': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ProjectCreate
        idempotencyKey?: string
      }
      response: Project
      etag: true
    }
    '/recovery-plans': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: RecoveryPlanCreate
        idempotencyKey?: string
      }
      response: RecoveryPlan
      etag: true
    }
    '/recovery-plans/{id}/actions/end-test': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: undefined
    }
    '/recovery-plans/{id}/actions/fail-over': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: RecoveryPlanFailover
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/recovery-plans/{id}/actions/reverse': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: RecoveryPlanReverse
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/recovery-plans/{id}/actions/test': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: RecoveryPlanTest
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/recovery-plans/{id}/actions/undo-failover': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: RecoveryPlanUndo
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/replications': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ReplicationCreate
        idempotencyKey?: string
      }
      response: Replication
      etag: true
    }
    '/replications/{id}/actions/run': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/resource-pools': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ResourcePoolCreate
        idempotencyKey?: string
      }
      response: ResourcePool
      etag: true
    }
    '/roles': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: AccessRoleCreate
        idempotencyKey?: string
      }
      response: AccessRole
      etag: true
    }
    '/routers': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: RouterCreate
        idempotencyKey?: string
      }
      response: Router
      etag: true
    }
    '/schedules': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmScheduleCreate
        idempotencyKey?: string
      }
      response: VmSchedule
      etag: true
    }
    '/security-groups': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: SecurityGroupCreate
        idempotencyKey?: string
      }
      response: SecurityGroup
      etag: true
    }
    '/session': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: LoginRequest
      }
      response: Session
    }
    '/session/saml': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: Session
    }
    '/session/saml/acs': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: Blob
      }
      response: undefined
    }
    '/session/single-sign-on': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: SsoCallback
      }
      response: Session
    }
    '/settings/security/actions/apply-recommended': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: SecurityRecommendations
    }
    '/setup': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: SetupRequest
      }
      response: Session
    }
    '/setup/actions/join': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: SetupByJoining
      }
      response: JoinedHost
    }
    '/silences': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: SilenceCreate
        idempotencyKey?: string
      }
      response: Silence
      etag: true
    }
    '/sites': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: SiteCreate
        idempotencyKey?: string
      }
      response: Site
      etag: true
    }
    '/sites/actions/make-code': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: SiteCodeRequest
      }
      response: SiteCode
    }
    '/sites/{id}/actions/continue': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: SiteContinuation
        idempotencyKey?: string
      }
      response: Site
    }
    '/standby-vms': {
      request: {
        query?: {
          hostId?: string | undefined
          acceptLoss?: string | undefined
        }
        body: StandbyVmCreate
        idempotencyKey?: string
      }
      response: StandbyVm
      etag: true
    }
    '/standby-vms/{id}/actions/end-test': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/standby-vms/{id}/actions/fail-over': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: StandbyVmFailover
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/standby-vms/{id}/actions/refresh': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/standby-vms/{id}/actions/test': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: StandbyVmTestStart
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/tasks/{id}/actions/cancel': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: Task
    }
    '/tokens': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ApiTokenCreate
      }
      response: ApiTokenCreated
    }
    '/uploads': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: UploadCreate
        idempotencyKey?: string
      }
      response: Upload
    }
    '/uploads/{id}/actions/complete': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/uploads/{id}/actions/resume': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/user-groups': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: UserGroupCreate
        idempotencyKey?: string
      }
      response: UserGroup
      etag: true
    }
    '/users': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: UserCreate
      }
      response: User
    }
    '/users/{name}/actions/reset-password': {
      request: {
        params: {
          name: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: PasswordReset
      }
      response: undefined
    }
    '/users/{name}/actions/reset-two-factor': {
      request: {
        params: {
          name: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: undefined
    }
    '/vms': {
      request: {
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        body: VmCreate
        idempotencyKey?: string
      }
      response: VmPreview | TaskAccepted
    }
    '/vms/actions/import': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmImportRequest
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/actions/import-proxmox-backups': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ProxmoxBackupImport
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/actions/preview-import': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ImportPreviewRequest
        idempotencyKey?: string
      }
      response: ImportPreview
    }
    '/vms/{id}/actions/allow-starts': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: undefined
    }
    '/vms/{id}/actions/back-up': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmBackUp
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/boot-once': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmBootOnce
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/clone': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmClone
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/discard-windows-setup': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: VmWindowsSetup
    }
    '/vms/{id}/actions/export': {
      request: {
        params: {
          id: string
        }
        query?: {
          poolId?: string | undefined
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/migrate': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmMigrate
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/migrate-to-site': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmMigrateToSite
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/move-disks': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmMoveDisks
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/pause': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/prepare-virtio': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VirtioPrepare
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/reboot': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/reset': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/resume': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/reverse-replication': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmReverseReplication
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/shutdown': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/start': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          overrideMemoryLimit?: boolean | undefined
          confirmNotRunning?: boolean | undefined
          takeFrom?: string | undefined
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: VmStartPreview | TaskAccepted
    }
    '/vms/{id}/actions/stop': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/switch-to-virtio': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/transfer': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ProjectTransfer
        idempotencyKey?: string
      }
      response: undefined
    }
    '/vms/{id}/actions/undo-failover': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmUndoFailover
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/actions/undo-virtio': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VirtioUndo
        idempotencyKey?: string
      }
      response: Vm
      etag: true
    }
    '/vms/{id}/actions/update-certificates': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: VmSecureBoot
    }
    '/vms/{id}/console/viewer': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: Blob
    }
    '/vms/{id}/disks': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: NewDisk
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/guest/actions/add-ssh-keys': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: GuestSshKeys
        idempotencyKey?: string
      }
      response: undefined
    }
    '/vms/{id}/guest/actions/extend-file-system': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: GuestDisk
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/guest/actions/freeze': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: GuestFreeze
        idempotencyKey?: string
      }
      response: undefined
    }
    '/vms/{id}/guest/actions/repeat-first-boot': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: undefined
    }
    '/vms/{id}/guest/actions/run': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: GuestCommand
      }
      response: GuestOutput
    }
    '/vms/{id}/guest/actions/set-password': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: GuestPasswordChange
      }
      response: undefined
    }
    '/vms/{id}/guest/actions/set-time': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: undefined
    }
    '/vms/{id}/guest/actions/thaw': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: undefined
    }
    '/vms/{id}/nics': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: NewNic
        idempotencyKey?: string
      }
      response: Vm
      etag: true
    }
    '/vms/{id}/snapshots': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: SnapshotCreate
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/snapshots/{snapshotId}/actions/revert': {
      request: {
        params: {
          id: string
          snapshotId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: SnapshotRevert
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vmware-sources': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmwareSourceCreate
        idempotencyKey?: string
      }
      response: VmwareSource
      etag: true
    }
    '/vmware-sources/{id}/actions/check': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/vmware-sources/{id}/mapping/actions/apply': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmwareMappingChoices
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/volumes': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: VolumeCreate
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/volumes/{id}/actions/clone': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VolumeClone
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/volumes/{id}/actions/export': {
      request: {
        params: {
          id: string
        }
        query?: {
          poolId?: string | undefined
          acceptLoss?: string | undefined
        }
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/volumes/{id}/actions/move': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VolumeMove
        idempotencyKey?: string
      }
      response: TaskAccepted
    }
    '/volumes/{id}/actions/transfer': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ProjectTransfer
        idempotencyKey?: string
      }
      response: undefined
    }
    '/vpns': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: VpnCreate
        idempotencyKey?: string
      }
      response: Vpn
      etag: true
    }
  }
  PUT: {
    '/account/ssh-keys': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: AccountSshKeysUpdate
        ifMatch?: string
      }
      response: AccountSshKeys
      etag: true
    }
    '/certificate': {
      request: {
        query?: {
          hostId?: string | undefined
          acceptLoss?: string | undefined
        }
        body: CertificateUpload
        ifMatch: string
      }
      response: Change
    }
    '/certificate/acme': {
      request: {
        query?: {
          hostId?: string | undefined
          acceptLoss?: string | undefined
        }
        body: AcmeUpdate
        ifMatch: string
      }
      response: Acme
    }
    '/cluster/host-networks': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: HostNetworkUpdate
        ifMatch: string
      }
      response: Change
    }
    '/cluster/members/{id}/bmc': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: BmcSettings
        ifMatch?: string
      }
      response: Bmc
      etag: true
    }
    '/hosts/{id}/firewall': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: FirewallUpdate
        ifMatch: string
      }
      response: Change
    }
    '/hosts/{id}/guest-shutdown': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: GuestShutdown
        ifMatch: string
      }
      response: GuestShutdown
    }
    '/hosts/{id}/hardware/virtual-functions': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VirtualFunctions
        ifMatch?: string
      }
      response: VirtualFunctions
      etag: true
    }
    '/hosts/{id}/interface-tuning': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: TuningUpdate
        ifMatch: string
      }
      response: Change
    }
    '/hosts/{id}/kernel': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: KernelUpdate
        ifMatch: string
      }
      response: KernelSettings
    }
    '/hosts/{id}/keyboard': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: KeyboardConfig
        ifMatch: string
      }
      response: HostKeyboard
    }
    '/hosts/{id}/log-forwarding': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ForwardConfigInput
        ifMatch: string
      }
      response: Forward
    }
    '/hosts/{id}/management-network': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ManagementNetworkUpdate
        ifMatch: string
      }
      response: Change
    }
    '/hosts/{id}/network-boot': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: PxeConfigInput
        ifMatch: string
      }
      response: NetworkBoot
    }
    '/hosts/{id}/time': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: TimeConfig
        ifMatch: string
      }
      response: HostTime
    }
    '/hosts/{id}/ups': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: UpsUpdate
        ifMatch: string
      }
      response: HostUps
    }
    '/pools/{id}/fencing': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: PoolFencingSettings
        ifMatch?: string
      }
      response: PoolFencing
      etag: true
    }
    '/prices': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: PricesInput
        ifMatch: string
      }
      response: Prices
      etag: true
    }
    '/projects/{id}/quota': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: QuotaLimitsInput
        ifMatch: string
      }
      response: ProjectQuota
      etag: true
    }
    '/settings/audit-retention': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: AuditRetention
        ifMatch: string
      }
      response: AuditRetention
    }
    '/settings/customer-port': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: CustomerPortSettingsInput
        ifMatch: string
      }
      response: CustomerPortSettings
    }
    '/settings/downloads': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: DownloadSettings
        ifMatch: string
      }
      response: DownloadSettings
    }
    '/settings/ldap': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: LdapUpdate
        ifMatch: string
      }
      response: LdapSettings
      etag: true
    }
    '/settings/memory': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: MemorySettingsUpdate
        ifMatch: string
      }
      response: MemorySettings
    }
    '/settings/proxy': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ProxyUpdate
        ifMatch: string
      }
      response: ProxySettings
    }
    '/settings/recycle-bin': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: RecycleBinSettingsInput
        ifMatch: string
      }
      response: RecycleBinSettings
    }
    '/settings/saml': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: SamlUpdate
        ifMatch: string
      }
      response: SamlSettings
      etag: true
    }
    '/settings/security': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: SecuritySettingsInput
        ifMatch: string
      }
      response: SecuritySettings
      etag: true
    }
    '/settings/single-sign-on': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: SsoUpdate
        ifMatch: string
      }
      response: SsoSettings
      etag: true
    }
    '/settings/two-factor': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: TwoFactorSettings
        ifMatch: string
      }
      response: TwoFactorSettings
      etag: true
    }
    '/settings/update-feed': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: UpdateFeedSettingsInput
        ifMatch: string
      }
      response: UpdateFeedSettings
    }
    '/vms/{id}/guest/file': {
      request: {
        params: {
          id: string
        }
        query: {
          path: string
          acceptLoss?: string | undefined
        }
        body: Blob
      }
      response: undefined
    }
    '/vms/{id}/metrics': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ReceiveVmMetricsRequest
      }
      response: undefined
    }
    '/vms/{id}/snapshot-schedule': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: SnapshotScheduleInput
        ifMatch: string
      }
      response: SnapshotScheduleView
      etag: true
    }
  }
  PATCH: {
    '/alert-rules/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: AlertRuleUpdate
        ifMatch: string
      }
      response: AlertRule
      etag: true
    }
    '/backup-jobs/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: BackupJobUpdate
        ifMatch: string
      }
      response: BackupJob
      etag: true
    }
    '/backup-targets/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: BackupTargetUpdate
        ifMatch: string
      }
      response: BackupTarget
      etag: true
    }
    '/cluster': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: ClusterUpdate
        ifMatch?: string
      }
      response: Cluster
      etag: true
    }
    '/cluster/balancing': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: BalancingUpdate
        ifMatch: string
      }
      response: Balancing
      etag: true
    }
    '/cluster/failover-capacity': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: FailoverCapacityUpdate
        ifMatch: string
      }
      response: FailoverCapacity
      etag: true
    }
    '/cluster/high-availability': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: FailoverSettings
        ifMatch?: string
      }
      response: FailoverState
      etag: true
    }
    '/cluster/members/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ClusterMemberUpdate
        ifMatch?: string
      }
      response: ClusterMember
      etag: true
    }
    '/cluster/migration': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
        body: MigrationSettingsUpdate
        ifMatch: string
      }
      response: MigrationSettings
      etag: true
    }
    '/cluster/placement-rules/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: PlacementRuleUpdate
        ifMatch: string
      }
      response: PlacementRule
      etag: true
    }
    '/folders/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: FolderUpdate
        ifMatch: string
      }
      response: Folder
      etag: true
    }
    '/grants/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: GrantUpdate
        ifMatch: string
      }
      response: Grant
      etag: true
    }
    '/hosts/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: HostRename
        ifMatch: string
      }
      response: Change
    }
    '/images/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ImageUpdate
        ifMatch: string
      }
      response: Image
      etag: true
    }
    '/import-waves/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ImportWaveUpdate
        ifMatch: string
      }
      response: ImportWave
      etag: true
    }
    '/networks/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: NetworkUpdate
        ifMatch: string
      }
      response: Network
      etag: true
    }
    '/notification-channels/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: NotificationChannelUpdate
        ifMatch: string
      }
      response: NotificationChannel
      etag: true
    }
    '/nvme-subsystems/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: NvmeSubsystemUpdate
        ifMatch: string
      }
      response: NvmeSubsystem
      etag: true
    }
    '/pools/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: PoolUpdate
        ifMatch: string
      }
      response: Pool
      etag: true
    }
    '/projects/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ProjectUpdate
        ifMatch: string
      }
      response: Project
      etag: true
    }
    '/recovery-plans/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: RecoveryPlanUpdate
        ifMatch: string
      }
      response: RecoveryPlan
      etag: true
    }
    '/replications/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ReplicationUpdate
        ifMatch: string
      }
      response: Replication
      etag: true
    }
    '/resource-pools/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: ResourcePoolUpdate
        ifMatch: string
      }
      response: ResourcePool
      etag: true
    }
    '/roles/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: AccessRoleUpdate
        ifMatch: string
      }
      response: AccessRole
      etag: true
    }
    '/routers/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: RouterUpdate
        ifMatch: string
      }
      response: Router
      etag: true
    }
    '/schedules/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmScheduleUpdate
        ifMatch: string
      }
      response: VmSchedule
      etag: true
    }
    '/security-groups/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: SecurityGroupUpdate
        ifMatch: string
      }
      response: SecurityGroup
      etag: true
    }
    '/silences/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: SilenceUpdate
        ifMatch: string
      }
      response: Silence
      etag: true
    }
    '/sites/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: SiteUpdate
        ifMatch: string
      }
      response: Site
      etag: true
    }
    '/standby-vms/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: StandbyVmUpdate
        ifMatch: string
      }
      response: StandbyVm
      etag: true
    }
    '/uploads/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: Blob
      }
      response: undefined
    }
    '/user-groups/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: UserGroupUpdate
        ifMatch: string
      }
      response: UserGroup
      etag: true
    }
    '/users/{name}': {
      request: {
        params: {
          name: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: UserUpdate
        ifMatch: string
      }
      response: User
    }
    '/vms/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          overrideMemoryLimit?: boolean | undefined
          acceptLoss?: string | undefined
        }
        body: VmUpdate
        ifMatch: string
      }
      response: Vm
      etag: true
    }
    '/vms/{id}/disks/{diskId}': {
      request: {
        params: {
          id: string
          diskId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmDiskUpdate
        ifMatch?: string
      }
      response: Vm
      etag: true
    }
    '/vms/{id}/nics/{nicId}': {
      request: {
        params: {
          id: string
          nicId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmNicUpdate
        ifMatch?: string
      }
      response: Vm
      etag: true
    }
    '/vms/{id}/snapshots/{snapshotId}': {
      request: {
        params: {
          id: string
          snapshotId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: SnapshotUpdate
        ifMatch?: string
      }
      response: Snapshot
      etag: true
    }
    '/vmware-sources/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VmwareSourceUpdate
        ifMatch: string
      }
      response: VmwareSource
      etag: true
    }
    '/volumes/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VolumeUpdate
        ifMatch: string
      }
      response: Volume
      etag: true
    }
    '/vpns/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        body: VpnUpdate
        ifMatch: string
      }
      response: Vpn
      etag: true
    }
  }
  DELETE: {
    '/account/tokens/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: undefined
    }
    '/alert-rules/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/backup-jobs/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/backup-targets/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/backup-targets/{id}/drives/{drive}': {
      request: {
        params: {
          id: string
          drive: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: undefined
    }
    '/cluster/iscsi/targets/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: TaskAccepted
    }
    '/cluster/members/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch?: string
      }
      response: TaskAccepted
    }
    '/cluster/members/{id}/bmc': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch?: string
      }
      response: undefined
    }
    '/cluster/placement-rules/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/cluster/rolling-restart': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: undefined
    }
    '/deleted-items/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: TaskAccepted
    }
    '/exports/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: undefined
    }
    '/file-restores/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: undefined
    }
    '/folders/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          moveContents?: boolean | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/grants/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/hosts/{id}/iscsi/targets/{targetId}': {
      request: {
        params: {
          id: string
          targetId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: TaskAccepted
    }
    '/hosts/{id}/network-boot/machines/{mac}': {
      request: {
        params: {
          id: string
          mac: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: undefined
    }
    '/hosts/{id}/sessions/{sessionId}': {
      request: {
        params: {
          id: string
          sessionId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: undefined
    }
    '/hosts/{id}/support-bundles/{bundleId}': {
      request: {
        params: {
          id: string
          bundleId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: undefined
    }
    '/hosts/{id}/update/bundle': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: undefined
    }
    '/images/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/import-waves/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/networks/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/notification-channels/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/nvme-subsystems/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/pools/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          forget?: boolean | undefined
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: TaskAccepted | undefined
    }
    '/projects/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/recovery-plans/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/replications/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/resource-pools/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/roles/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/routers/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/schedules/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/security-groups/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/session': {
      request: {
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: undefined
    }
    '/silences/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/sites/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/standby-vms/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/tokens/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: undefined
    }
    '/uploads/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
      }
      response: undefined
    }
    '/user-groups/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/users/{name}': {
      request: {
        params: {
          name: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/vms/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          deleteVolumes?: boolean | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: VmRelations | TaskAccepted
    }
    '/vms/{id}/disks/{diskId}': {
      request: {
        params: {
          id: string
          diskId: string
        }
        query?: {
          deleteVolume?: boolean | undefined
          acceptLoss?: string | undefined
        }
        ifMatch?: string
      }
      response: TaskAccepted
    }
    '/vms/{id}/nics/{nicId}': {
      request: {
        params: {
          id: string
          nicId: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch?: string
      }
      response: Vm
      etag: true
    }
    '/vms/{id}/snapshot-schedule': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/vms/{id}/snapshots/{snapshotId}': {
      request: {
        params: {
          id: string
          snapshotId: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch?: string
      }
      response: TaskAccepted | undefined
    }
    '/vmware-sources/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
    '/volumes/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          dryRun?: 'true' | 'false' | '' | undefined
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: TaskAccepted | undefined
    }
    '/vpns/{id}': {
      request: {
        params: {
          id: string
        }
        query?: {
          acceptLoss?: string | undefined
        }
        ifMatch: string
      }
      response: undefined
    }
  }
}
