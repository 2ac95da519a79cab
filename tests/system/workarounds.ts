import type { Change } from '../../mgmt/src/host/changes/change.schema.ts'
import type { KernelConfig, KernelSettings } from '../../mgmt/src/host/workarounds/kernel.schema.ts'
import type { TuningConfig } from '../../mgmt/src/host/workarounds/tuning.schema.ts'
import { until } from '../lib/wait.ts'
import { becomes, hostPath } from './changes.ts'
import { PASSWORD, type StageContext, TASK_MS } from './context.ts'
import { rebooted, requestReboot } from './host-reboot.ts'

/** Requests about kernel settings and interface tuning. */
export function workaroundRequests(context: StageContext) {
  const lastChange = async () => (await context.api.get<{ items: Change[] }>('/api/v1/changes')).items[0]
  const put = async <T>(path: string, body: object) =>
    await context.api.call<T & { message?: string }>('PUT', `${await hostPath(context)}/${path}`, {
      body,
      headers: { 'if-match': '*' },
      timeoutMs: TASK_MS,
    })
  const changeIs = async (status: Change['status']) => {
    const find = async () => {
      const change = await lastChange()
      return change?.status === status && change
    }
    const { id } = await until(`a change is ${status}`, find, { deadlineMs: TASK_MS, everyMs: 1_000 })
    return await becomes(context, id, status, TASK_MS)
  }
  /** Waits for the reboot that `cause` brings about. */
  const rebootBy = async (cause: () => Promise<unknown>) => {
    const bootId = await context.run('cat /proc/sys/kernel/random/boot_id')
    await cause()
    await rebooted(context, bootId)
    await context.api.login(PASSWORD)
  }
  return {
    changeIs,
    rebootBy,
    reboot: () => rebootBy(() => requestReboot(context)),
    kernel: async () => await context.api.get<KernelSettings>(`${await hostPath(context)}/kernel`),
    setKernel: (config: Partial<KernelConfig>) => put<KernelSettings>('kernel', { config }),
    tune: (...interfaces: TuningConfig['interfaces']) =>
      put<Change>('interface-tuning', { config: { interfaces }, confirmWithinSeconds: 600 }),
    async decide(action: 'confirm' | 'revert') {
      const { id } = await changeIs('waiting')
      await context.api.post(`/api/v1/changes/${id}/actions/${action}`)
    },
  }
}
