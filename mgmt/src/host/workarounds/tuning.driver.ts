import type { TunableInterface, TuningValues } from './tuning.schema.ts'

export interface TuningDriver {
  /** The physical network interfaces. */
  names(hostId: string): string[]
  read(hostId: string, name: string): Promise<TunableInterface>
  /** Lasts until the next boot. The driver of the interface may round a value, or ignore it. */
  set(hostId: string, name: string, values: TuningValues): Promise<void>
  /** The values from before the first `set` since the boot; undefined when there has been none. */
  defaults(hostId: string, name: string): Promise<TuningValues | undefined>
}
