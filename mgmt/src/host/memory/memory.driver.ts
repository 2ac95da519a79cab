/** A running QEMU, whichever tool has started it. */
export interface Guest {
  id: string
  name: string
  /** Differs for each start of the VM. */
  run: string
  /** It was started with all its memory closed to KSM. Earlier versions and other tools leave it open. */
  isPrivate: boolean
}

export interface Balloon {
  /** The memory of the guest with an empty balloon. */
  memoryMiB: number
  inflatedMiB: number
  /** What the guest can do without, including its file cache. Undefined without a balloon driver. */
  usableMiB: number | undefined
}

export interface MemoryLoad {
  totalMiB: number
  availableMiB: number
}

/** The memory of this machine. Calls for a guest that has stopped do nothing. */
export interface MemoryDriver {
  load(): Promise<MemoryLoad>
  cephMiB(): Promise<number>
  guests(): Promise<Guest[]>
  ksm(): Promise<{ isRunning: boolean; savedMiB: number }>
  /** Merged pages stay merged when it stops. */
  runKsm(isRunning: boolean): Promise<void>
  /** Opens the memory of a guest to KSM, or closes it, which gives the guest its own copy of each merged page. */
  setMergeable(id: string, isMergeable: boolean): Promise<void>
  /** Undefined for a guest that has none. */
  balloon(id: string): Promise<Balloon | undefined>
  /** Only asks the guest. */
  setBalloon(id: string, inflatedMiB: number): Promise<void>
  close(): void
}
