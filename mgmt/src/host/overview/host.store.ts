import type { z } from 'zod'
import { HostName } from '../../auth/auth.schema.ts'
import type { StoredRecord } from '../../core/kinds/declarations.ts'
import { type KindStore, openKind, type RecordKeeper } from '../../core/kinds/kind-store.ts'
import { hostKind } from './host.kind.ts'

type HostConfig = z.infer<typeof hostKind.config>
export type HostRecord = StoredRecord<HostConfig>
export type HostStore = KindStore<HostConfig>

export function hostStore(core: RecordKeeper): HostStore {
  return openKind(core, hostKind)
}

/** Derives a valid name from the machine's current one, which may contain dots, upper case or invalid characters. */
export function validHostName(machineName: string): string {
  const label = (machineName.split('.')[0] ?? '')
    .toLowerCase()
    .replace(/[^a-z0-9-]/g, '-')
    .replace(/^-+|-+$/g, '')
    .slice(0, 63)
  return HostName.safeParse(label).success ? label : 'limiquantix'
}
