import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import { type WaveVerb, whyNot } from './actions.rules.ts'
import { failRequest } from './attempts.ts'
import { checkWave } from './check.ts'
import { openSubject, type WaveContext } from './job.ts'
import { isUndoing } from './request.rules.ts'
import type { Scheduler } from './scheduler.ts'
import { noteHandover } from './volumes.ts'
import type { Member, MemberState, Request, RequestOptions, Wave } from './wave.kind.ts'
import { findVm, statusOf } from './wave.rules.ts'
import type { WaveAction, WaveCancel, WaveSelection, WaveTestStart } from './wave.schema.ts'
import type { WaveService } from './wave.service.ts'
import type { WaveViews } from './wave.view.ts'

const MAX_NAMED_FAILURES = 5

const VERBS: Record<WaveAction, string> = { copy: 'Copy', test: 'Test', 'cut-over': 'Cut over', return: 'Return' }

/** Tells success from a cancellation, which leaves no error either. */
const IS_REACHED: Record<WaveAction, (state: MemberState, since: string) => boolean> = {
  copy: ({ copy }, since) => (copy?.completedAt ?? '') >= since,
  test: ({ lastTest }, since) => (lastTest?.at ?? '') >= since,
  'cut-over': state => statusOf(state) === 'cut-over',
  return: state => state.hasReturned,
}

export type WaveActions = ReturnType<typeof createWaveActions>

/** What users ask of the VMs of a wave. Each VM has its own task; that of the request only follows them. */
export function createWaveActions(
  context: WaveContext,
  { runner, inTurn }: Scheduler,
  views: WaveViews,
  { store }: WaveService,
) {
  const { states } = context

  const named = ({ config }: Wave, { vms }: WaveSelection) => {
    const wanted = vms?.map(text => findVm(config.vms, text, 'the wave'))
    return config.vms.filter(member => wanted?.includes(member) ?? true)
  }

  /** VMs that were named must all allow it. Otherwise one is enough. */
  const select = async (wave: Wave, verb: WaveVerb, selection: WaveSelection) => {
    const all = await views.members(wave, named(wave, selection))
    const possible = all.filter(({ vm }) => whyNot(verb, vm) === undefined)
    const refused = all.find(each => !possible.includes(each))?.vm
    if (refused !== undefined && (selection.vms !== undefined || possible.length === 0))
      throw new ApiError('illegal_state', `Not possible: "${refused.name}" ${whyNot(verb, refused)}.`)
    return possible.map(({ member }) => member)
  }

  const isStreaming = async (wave: Wave, member: Member) => statusOf(await states.get(wave, member)) === 'streaming'

  const cancel = async (wave: Wave, members: readonly Member[]) => {
    const requests = new Map<Member, Request | null>()
    for (const member of members)
      if (!(await isStreaming(wave, member))) requests.set(member, (await states.get(wave, member)).request)
    await runner.stop([...requests.keys()])
    // Those that were only waiting.
    for (const [member, request] of requests)
      if (request !== null) await failRequest(context, wave, member, request.taskId, CANCELLED)
    runner.notify(wave)
  }

  /** Waits until the action has ended for each VM, and fails unless it has succeeded for all. */
  const follow = async (
    wave: Wave,
    members: readonly Member[],
    action: WaveAction,
    since: string,
    task: TaskContext,
  ) => {
    const pending = new Set(members)
    const failures: string[] = []
    const haveAllEnded = async () => {
      for (const member of pending) {
        const activity = runner.activities.get(member.id)
        if (activity?.action === action && !activity.hasBooted) continue
        const state = await states.get(wave, member)
        if (state.request?.action === action || isUndoing(state)) continue
        pending.delete(member)
        const failure = state.error ?? (IS_REACHED[action](state, since) ? undefined : 'It was cancelled.')
        const remarks = action === 'test' ? [state.lastTest?.message] : state.notes
        task.log(`${member.name}: ${failure ? [failure, ...state.notes].join(' ') : ['Done.', ...remarks].join(' ')}`)
        if (failure !== undefined) failures.push(`${member.name}: ${failure}`)
      }
      task.progress(members.length - pending.size, members.length)
      return pending.size === 0
    }
    await runner.until(haveAllEnded, task.signal).catch(async error => {
      if (task.signal.reason === CANCELLED) await inTurn(wave.id, () => cancel(wave, [...pending]))
      throw error
    })
    if (failures.length === 0) return
    const count = members.length > 1 ? [`It did not succeed for ${failures.length} of ${members.length} VMs.`] : []
    throw new ApiError('illegal_state', [...count, ...failures.slice(0, MAX_NAMED_FAILURES)].join(' '))
  }

  const act = (
    id: string,
    action: WaveAction,
    selection: WaveSelection & { force?: boolean | undefined },
    by: Requestor,
    begin: (wave: Wave, member: Member, at: string) => Promise<unknown>,
  ): Promise<Task> =>
    inTurn(id, async () => {
      const wave = await store.require(id)
      const members = await select(wave, action, selection)
      for (const member of action === 'return' && !selection.force ? members : []) {
        if (!(await isStreaming(wave, member))) continue
        const message = `The disks of "${member.name}" are still being copied. Wait for that, or force the return, which deletes the VM here with all that it has written.`
        throw new ApiError('illegal_state', message, { details: { field: 'force' } })
      }
      await runner.stop(members)
      const at = new Date().toISOString()
      try {
        for (const member of members) await begin(wave, member, at)
      } finally {
        runner.notify(wave)
      }
      const title = `${VERBS[action]} ${members.length === 1 ? '1 VM' : `${members.length} VMs`} of the wave ${wave.name}`
      const spec = { kind: `import-wave.${action}`, title, requestor: by.name }
      return await runner.startTask(wave, spec, task => follow(wave, members, action, at, task))
    })

  /** Leaves the source as it is. A VM that lacks part of its disks is deleted; any other stays. */
  const abandon = async (wave: Wave, member: Member, task: TaskContext) => {
    await runner.stop([member])
    const subject = await openSubject(context, wave, member, task.signal)
    await noteHandover(subject)
    const { cutover } = subject.state()
    if (cutover?.streamed && cutover.vmId && context.vms.exists(cutover.vmId))
      await context.vms.discard(cutover.vmId, { keepVolumes: false }, task)
    await subject.save({
      request: null,
      error: null,
      needsCleanUp: false,
      ...(cutover?.phase !== 'complete' && { cutover: null }),
    })
    runner.notify(wave)
  }

  return {
    request(id: string, action: Request['action'], body: WaveSelection & RequestOptions, by: Requestor) {
      const { vms: _, ignoreFailedTest, keepSourceConnected, ...options } = body
      const waived = {
        ...(ignoreFailedTest && { ignoreFailedTest }),
        ...(keepSourceConnected && { keepSourceConnected }),
      }
      if (ignoreFailedTest || keepSourceConnected) context.core.level.require(5, 'Overriding the check of a cutover')
      return act(id, action, body, by, async (wave, member, at) => {
        // A return that interrupts a cutover replaces its undo, and has to wait for the guest as that would.
        const state = await states.get(wave, member)
        const shutdownSeconds = isUndoing(state) ? state.request?.shutdownSeconds : undefined
        const request = {
          shutdownSeconds,
          ...options,
          ...waived,
          action,
          at,
          requestor: by.name,
          taskId: newId(),
          mayShutDown: true,
        }
        await states.change(wave, member, { request, error: null, notes: [] })
      })
    },

    async check(id: string, action: 'cut-over' | 'return', { vms, ...options }: WaveSelection & RequestOptions) {
      const wave = await store.require(id)
      return await checkWave(
        context,
        wave,
        await select(wave, action, { vms }),
        { ...options, action },
        runner.demands(),
      )
    },

    test: (id: string, { vms, ...options }: WaveTestStart, by: Requestor) =>
      act(id, 'test', { vms }, by, async (wave, member) => {
        await states.change(wave, member, { error: null })
        runner.test(wave, member, { ...options, requestor: by.name })
      }),

    async endTest(id: string, selection: WaveSelection, by: Requestor) {
      const wave = await store.require(id)
      const members = await select(wave, 'end-test', selection)
      const spec = { kind: 'import-wave.end-test', title: `End the test of the wave ${wave.name}`, requestor: by.name }
      const isTested = ({ id: memberId }: Member) => runner.activities.get(memberId)?.action === 'test'
      return await runner.startTask(wave, spec, () => runner.stop(members.filter(isTested)))
    },

    async cancel(id: string, body: WaveCancel, by: Requestor) {
      const wave = await store.require(id)
      if (body.abandon && body.vms === undefined)
        throw new ApiError('invalid_request', 'Specify the VMs to abandon.', { details: { field: 'vms' } })
      const members = body.abandon ? named(wave, body) : await select(wave, 'cancel', body)
      const spec = { kind: 'import-wave.cancel', title: `Cancel the work of the wave ${wave.name}`, requestor: by.name }
      return await runner.startTask(wave, spec, task =>
        inTurn(id, async () => {
          if (!body.abandon) return await cancel(wave, members)
          for (const member of members) await abandon(wave, member, task)
        }),
      )
    },
  }
}
