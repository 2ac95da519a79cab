import { expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { HostSelfTest, SelfTestReport } from '../../../mgmt/src/self-test/self-test.schema.ts'
import { until } from '../../lib/wait.ts'
import type { StageContext } from '../context.ts'

/** The guests of an emulated host are emulated twice. */
const SELF_TEST_MS = 3_000_000

/** Uses only the API. Runs the self-test of the host that the client is connected to. */
export function selfTestStage(context: Pick<StageContext, 'api'>): void {
  it('passes its self-test, apart from what it cannot do, and leaves nothing behind', {
    timeout: SELF_TEST_MS + 300_000,
  }, async () => {
    const { api } = context
    const { hostId, members } = await api.get<{ hostId: string; members: unknown[] }>('/api/v1/cluster')
    const { name, state } = await api.get<Host>(`/api/v1/hosts/${hostId}`)
    const path = `/api/v1/hosts/${hostId}/self-test`
    const idsOf = async (kind: string) =>
      (await api.get<{ items: { id: string }[] }>(`/api/v1/${kind}`)).items.map(({ id }) => id)
    const resources = () => Promise.all(['vms', 'volumes'].map(idsOf))
    const before = await resources()

    const { taskId } = await api.post<{ taskId: string }>(`${path}/actions/run`, {})
    let shown = 0
    const hasEnded = async () => {
      const { log, endedAt } = await api.get<Task>(`/api/v1/tasks/${taskId}`)
      if (log.length > shown)
        console.log(
          log
            .slice(shown)
            .map(({ at, message }) => `${at.slice(11, 19)} ${message}`)
            .join('\n'),
        )
      shown = log.length
      return endedAt !== null
    }
    await until('the self-test ends', hasEnded, { deadlineMs: SELF_TEST_MS, everyMs: 5_000 })

    const { checks = [] } = (await api.get<HostSelfTest>(path)).result ?? {}
    const needsRealCpu = state.virtualisation === 'emulated' ? 'skipped' : 'passed'
    expect(Object.fromEntries(checks.map(({ name, status }) => [name, status]))).toMatchObject({
      virtualisation: { hardware: 'passed', emulated: 'warning', none: 'failed' }[state.virtualisation],
      'bios-guest': 'passed',
      'guest-clock': state.virtualisation === 'hardware' ? 'passed' : expect.stringMatching(/passed|warning/),
      dhcp: 'passed',
      migration: members.length > 1 ? 'passed' : 'skipped',
      snapshot: 'passed',
      'hot-plug': 'passed',
      'uefi-guest': needsRealCpu,
      'windows-guest': needsRealCpu,
      'cpu-models': needsRealCpu,
    })
    // A container, which has no KVM, sees the hardware of the machine that runs the tests.
    if (state.virtualisation !== 'none') expect(checks.filter(({ status }) => status === 'failed')).toEqual([])
    await expect.poll(resources, { timeout: 60_000 }).toEqual(before)

    const report = await api.get<SelfTestReport>(`${path}/report`)
    expect(report.hardware).toMatchObject({ kernel: state.kernel, cpu: { model: state.cpu.model } })
    const identifiers = [
      hostId,
      `"${name}"`,
      ...state.addresses,
      ...state.nics.map(({ mac }) => mac),
      ...state.disks.map(({ serial }) => serial),
    ]
    expect(identifiers.filter(each => each !== '' && JSON.stringify(report).includes(each))).toEqual([])
  })
}
