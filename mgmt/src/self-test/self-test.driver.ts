import type { DiskFile } from '../storage/storage.port.ts'

/** What the self-test reads beside the hardware inventory. All of it goes into the report, so none of it identifies a machine. */
export interface MachineFacts {
  /** The hypervisor that the host runs in, or `none`. */
  hypervisor: string
  driverless: string[]
  /** Null without a kernel log. */
  kernelLog: { missingFirmware: string[]; unsupportedSectorSizes: string[]; iommuAddressBits: number | null } | null
  clockSource: string
  /** Null when the firmware controls the frequency. */
  scaling: { driver: string; governor: string } | null
  /** The kernel's status of each CPU vulnerability. */
  vulnerabilities: Record<string, string>
  watchdogs: { identity: string; timeoutSeconds: number; pretimeoutSeconds: number; isAlarmOnly: boolean }[]
  tpmVersion: string | null
  hasSecureBoot: boolean
  /** Null without a TPM event log. */
  optionRoms: number | null
  /** Empty without a BMC; null when it does not respond. */
  bmcSensors: { name: string; status: 'ok' | 'warning' | 'critical'; reading: string }[] | null
  memoryErrors: { label: string; corrected: number; uncorrected: number }[]
  crashRecords: number
  /** The logical sector size of each disk. */
  sectorBytes: Record<string, number>
  /** The median time of a synchronous write to the system disk; null if it has failed. */
  syncMs: number | null
}

/** The requests that the guest understands (`usr/lib/limiquantix/self-test/init`). */
export type GuestRequest =
  'platform' | 'size' | 'cpu' | 'uptime' | 'write' | 'read-disk' | 'read-memory' | `dhcp ${number}`

export interface Deadline {
  signal: AbortSignal
  timeoutMs: number
}

/** The machine under test, and the guest system that runs in its test VMs. */
export interface SelfTestDriver {
  readMachine(): Promise<MachineFacts>
  availableMemoryBytes(): number
  /** How long the clock of a guest is compared with the host's. */
  readonly clockWindowMs: number
  /** How long a guest may take to find added hardware. */
  readonly hotPlugMs: number
  buildGuest(options: Deadline & { isEmulated: boolean }): Promise<void>
  /** Copies what `buildGuest` has built to an empty disk. */
  installGuest(disk: DiskFile, signal: AbortSignal): Promise<void>
  /** Deletes what `buildGuest` has built, if anything. */
  discardGuest(): Promise<void>
  untilBooted(vmId: string, deadline: Deadline): Promise<void>
  /** The guest's response; for `cpu`, its x86-64 level. */
  ask(vmId: string, request: GuestRequest, deadline: Deadline): Promise<string>
}
