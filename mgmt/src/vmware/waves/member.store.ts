import type { Core } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { IncomingVmPort } from '../../vms/incoming/incoming.port.ts'
import { type Member, type MemberState, memberStateRecord, type Wave } from './wave.kind.ts'
import { waveRef } from './wave.rules.ts'

const PLANNED = {
  request: null,
  error: null,
  notes: [],
  needsCleanUp: false,
  copy: null,
  lastTest: null,
  cutover: null,
  hasReturned: false,
}
const ID_LENGTH = 36

const keyOf = (wave: Wave, member: Member) => `${wave.id}-${member.id}`

export type MemberStates = ReturnType<typeof memberStates>

/** How far each VM of a wave has come. */
export function memberStates(core: Core, vms: Pick<IncomingVmPort, 'claim'>) {
  const records = openRecords(core.store, memberStateRecord)

  const claim = (key: string, state: MemberState | undefined) => {
    const disks = state?.copy?.disks ?? state?.cutover?.streamed
    if (!state || !disks) return vms.claim(key, undefined)
    vms.claim(key, {
      holder: waveRef({ id: key.slice(0, ID_LENGTH), name: state.waveName }),
      volumeIds: disks.map(({ volumeId }) => volumeId),
      streamingVmId: (state.cutover?.streamed && state.cutover.vmId) ?? undefined,
    })
  }

  return {
    /** On every host, because pools can be shared. */
    load: (signal: AbortSignal) =>
      records.follow((key, record) => claim(key, record?.value), { signal, log: core.log }),

    get: async (wave: Wave, member: Member): Promise<MemberState> =>
      (await records.get(keyOf(wave, member)))?.value ?? { ...PLANNED, waveName: wave.name },

    /** Always writes, so that an earlier commit with an unknown outcome cannot take effect later. */
    async change(wave: Wave, member: Member, change: Partial<MemberState>): Promise<MemberState> {
      let next: MemberState = { ...PLANNED, waveName: wave.name }
      const key = keyOf(wave, member)
      await records.change(key, before => {
        next = { ...PLANNED, ...before?.value, ...change, waveName: wave.name }
        return next
      })
      claim(key, next)
      core.events.resource('import-waves', wave.id, 'updated')
      return next
    },

    async forget(wave: Wave, member: Member): Promise<void> {
      await records.delete(keyOf(wave, member))
      claim(keyOf(wave, member), undefined)
    },
  }
}
