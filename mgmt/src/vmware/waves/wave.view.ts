import type { WaveContext } from './job.ts'
import { isUndoing } from './request.rules.ts'
import type { Runner } from './runner.ts'
import type { SourceWatch } from './watch.ts'
import type { Member, MemberState, Wave } from './wave.kind.ts'
import { atCutover, statusOf, statusOfWave, windowAt } from './wave.rules.ts'
import type { ImportWave, WaveVm } from './wave.schema.ts'

export type WaveViews = ReturnType<typeof waveViews>

export function waveViews({ states, vms }: WaveContext, { activities }: Runner, watch: SourceWatch) {
  const viewOf = (wave: Wave, member: Member, state: MemberState, isWindowOpen: boolean): WaveVm => {
    const { request, cutover } = state
    const activity = activities.get(member.id)
    const waitingFor = () => {
      if (request === null) return state.needsCleanUp ? 'Removing the snapshot or export in VMware' : null
      if (activity?.action) return 'Connecting'
      return request.action === 'copy' && !isWindowOpen ? 'Waiting for the window' : 'Waiting for its turn'
    }
    return {
      ref: member.ref,
      name: member.name,
      sizeBytes: member.sizeBytes,
      status: statusOf(state),
      action: activity?.action ?? request?.action ?? null,
      isUndoing: isUndoing(state),
      step: activity?.step ?? waitingFor(),
      progress: activity?.meter.read() ?? null,
      problem: activity?.retrying?.message ?? state.error,
      atCutover: atCutover(wave.config, member, state, watch.hasSnapshots(member.id)),
      copiedAt: state.copy?.completedAt ?? null,
      lastTest: state.lastTest,
      addresses: cutover?.addresses ?? [],
      notes: state.notes,
      taskId: activity?.taskId ?? null,
      testVmId: activity?.testVmId ?? null,
      vmId: cutover?.vmId && vms.exists(cutover.vmId) ? cutover.vmId : null,
    }
  }

  const members = (wave: Wave, chosen: readonly Member[] = wave.config.vms) => {
    const { isOpen } = windowAt(wave.config.window, Date.now())
    return Promise.all(
      chosen.map(async member => ({ member, vm: viewOf(wave, member, await states.get(wave, member), isOpen) })),
    )
  }

  return {
    members,
    async wave(wave: Wave): Promise<ImportWave> {
      const { id, name, hostId, createdAt, updatedAt } = wave
      const all = (await members(wave)).map(({ vm }) => vm)
      const config = { ...wave.config, vms: wave.config.vms.map(({ listedAs }) => listedAs) }
      return { id, name, config, state: { hostId, status: statusOfWave(all), vms: all }, createdAt, updatedAt }
    },
  }
}
