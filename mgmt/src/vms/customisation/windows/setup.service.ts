import type { VmWindowsSetup } from '../../../model/guest/setup.schema.ts'
import { isOff } from '../../power/vm.power.ts'
import type { VmBasics, VmContext } from '../../vm.context.ts'
import { pressBootKeys } from './boot-key.ts'
import { problemsIn } from './scripts.rules.ts'

type Context = VmBasics & Pick<VmContext, 'require' | 'own' | 'follow' | 'hooks' | 'reconcile' | 'edit' | 'learn'>

const POLL_MS = 5000
/** A guest that never reports must not keep the passwords for ever. */
const MAX_HOURS = 6
const NO_REPORT = `Windows did not report the end of its setup within ${MAX_HOURS} hours. Check its console. A clone is only customised if its source VM was generalised with Sysprep.`

/** Follows unattended installations and the customisation of clones, and removes their secrets afterwards. */
export interface WindowsSetupService {
  start(): void
  get(id: string): Promise<VmWindowsSetup>
  /** Removes the answer file of a pending setup, or the result of one that has ended. */
  discard(id: string): Promise<VmWindowsSetup>
}

export function createWindowsSetupService(context: Context): WindowsSetupService {
  const { core, driver, observer, tools } = context
  const setups = tools.windowsSetups
  const answersOf = async (id: string) => (await setups.get(id))?.value.answers

  const get = async (id: string): Promise<VmWindowsSetup> => {
    const setup = (await setups.get(context.require(id).id))?.value
    if (setup === undefined) return { status: 'none', problem: null }
    if (setup.problem !== undefined) return { status: 'failed', problem: setup.problem }
    return { status: setup.answers ? 'pending' : 'succeeded', problem: null }
  }

  /** The record changes last: as long as it has answers, a removal that was interrupted is repeated. */
  const removeAnswers = async (id: string, changeRecord: () => Promise<unknown>) => {
    const { setupFiles: _, ...spec } = await tools.specOf(context.require(id))
    await driver.define(spec)
    await driver.windowsSetup.removeCd(id)
    await changeRecord()
    await context.learn(id)
    core.events.resource('vms', id, 'updated')
  }

  const finish = async (id: string, problem: string, signal: AbortSignal) => {
    await context.reconcile(id, 'its answer file is being removed', signal, async () => {
      if (await answersOf(id)) await removeAnswers(id, () => setups.put(id, problem ? { problem } : {}))
    })
  }

  /** Setup erases the first disk that it finds, so before each start this allows that only if none has data. */
  const protectDisks = async (id: string) => {
    const answers = await answersOf(id)
    if (answers?.installation === undefined || !isOff(await observer.refresh(id))) return
    const { disks } = await tools.specOf(context.require(id))
    const areBlank = await Promise.all(disks.map(disk => driver.windowsSetup.isBlank(disk, core.workers.signal)))
    const erasesDisk = areBlank.every(Boolean)
    if (erasesDisk !== answers.installation.erasesDisk)
      await setups.put(id, { answers: { ...answers, installation: { ...answers.installation, erasesDisk } } })
  }
  context.hooks.arrival.push(protectDisks)

  return {
    get,
    async discard(id) {
      if (await setups.has(context.require(id).id))
        await context.edit(id, ['editHardware'], 'its answer file is being removed', () =>
          removeAnswers(id, () => setups.delete(id)),
        )
      return await get(id)
    },
    start() {
      pressBootKeys(context)
      const worker = core.workers.addKeyed('windows-setup', {
        title: 'Removing the answer files of Windows VMs after their setup',
        mayHang: true,
        async run(id, { signal, again }) {
          if (context.own(id)?.phase !== 'ready' || !(await answersOf(id))) return
          const problems = problemsIn(await driver.windowsSetup.serialOutput(id))
          if (problems !== undefined) return await finish(id, problems.join(' '), signal)
          const startedAt = observer.get(id)?.startedAt
          if (!startedAt) return
          if (Date.now() - startedAt > MAX_HOURS * 3_600_000) await finish(id, NO_REPORT, signal)
          else again(POLL_MS)
        },
      })
      context.follow(id => context.own(id)?.config.guestType === 'windows' && worker.wake(id))
    },
  }
}
