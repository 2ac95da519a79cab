type Counters<Name extends string> = { device: string } & Record<Name, number>

export interface MachineReadings {
  cpuModes: { mode: string; seconds: number }[]
  pressure: { resource: string; tasks: string; seconds: number }[]
  swap: { sizeBytes: number; usedBytes: number }
  disks: Counters<'reads' | 'readBytes' | 'readSeconds' | 'writes' | 'writtenBytes' | 'writeSeconds' | 'busySeconds'>[]
  interfaces: Counters<`${'rx' | 'tx'}${'Bytes' | 'Errors' | 'Drops'}`>[]
  fileSystems: { mountpoint: string; capacityBytes: number; availableBytes: number }[]
}

/** What node_exporter would report on another system. */
export interface MachineDriver {
  /** Reads only the kernel's memory, so it may be called for every scrape. */
  read(interfaces: readonly string[]): Promise<MachineReadings>
  temperatures(): Promise<{ chip: string; label: string; celsius: number }[]>
}
