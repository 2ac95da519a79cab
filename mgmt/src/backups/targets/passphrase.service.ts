import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { BackupContext } from '../backup.context.ts'
import type { StoredTarget } from '../backup.kind.ts'
import { whenUnlocked } from '../waiting.ts'
import { afterStep, nextStepIn, repositoryIdsOf, unfinishedChange } from './passphrase.rules.ts'
import { requireWritable, targetRef } from './target.rules.ts'
import type { BackupPassphraseChange } from './target.schema.ts'
import type { TargetService } from './target.service.ts'

type Config = StoredTarget['config']

export type PassphraseService = ReturnType<typeof createPassphraseService>

/**
 * Changes the passphrase of a target. A key is added before the record names its passphrase, and revoked only after the
 * record has stopped doing so, so the stored passphrase opens the repository at every moment (adr/0102).
 */
export function createPassphraseService(context: BackupContext, targets: TargetService) {
  const { core, store, engine, repositories, retryMs } = context

  const start = (
    target: StoredTarget,
    verb: string,
    title: string,
    by: Requestor,
    work: (task: TaskContext) => Promise<void>,
  ) => {
    const spec = {
      kind: `backup-target.${verb}-passphrase`,
      title: `${title} of ${target.name}`,
      targets: [targetRef(target)],
    }
    return core.tasks.start({ ...spec, requestor: by.name, cancellable: true }, work)
  }

  /** Another host may have begun another change since `config` was read. */
  const save = async (id: string, { passphrase }: Config, change: (current: Config) => Config) =>
    await store.targets.update(id, ({ config }) => {
      if (config.passphrase !== passphrase)
        throw new ApiError(
          'locked',
          'The passphrase has just been changed by another task. Check the tasks of the target.',
        )
      return { config: change(config) }
    })

  /** Takes the remaining steps in the repository that the target leads to now. */
  const proceed = async (targetId: string, task: TaskContext) => {
    let { config } = await targets.require(targetId)
    const { id, location } = await repositories.locate(config)
    for (let step = nextStepIn(config, id); step !== undefined; step = nextStepIn(config, id)) {
      const { passphrase } = config
      const former = config.passphraseChange?.former ?? ''
      if (step === 'add') await engine.addPassphrase({ location, passphrase: former }, passphrase, task)
      else await whenUnlocked(retryMs, task, () => engine.revokePassphrase({ location, passphrase }, former, task))
      const done = step
      config = (await save(targetId, config, current => afterStep(current, id, done))).config
      task.log(step === 'add' ? 'Added the new passphrase to the drive' : 'Revoked the former passphrase')
    }
  }

  const replace = async ({ id: targetId, config }: StoredTarget, wanted: BackupPassphraseChange, task: TaskContext) => {
    const { passphrase, keepFormer } = wanted
    const { id, location } = await repositories.locate(config)
    await engine.addPassphrase({ location, passphrase: config.passphrase }, passphrase, task)
    await save(targetId, config, current => {
      const remaining = repositoryIdsOf(current).map(each => ({ id: each, hasNewKey: each === id }))
      const passphraseChange = { former: current.passphrase, isFormerKept: keepFormer, remaining }
      return { ...current, passphrase, passphraseChange }
    })
    task.log('The target now uses the new passphrase')
    await proceed(targetId, task)
  }

  /** The repository has this passphrase already, from another installation or from restic. */
  const adopt = async ({ id: targetId, config }: StoredTarget, passphrase: string, task: TaskContext) => {
    const { location } = await repositories.locate(config)
    await engine.list({ location, passphrase }, task)
    const changed = await save(targetId, config, current => {
      // The entered one may be the one that this installation was about to revoke.
      const { passphraseChange, ...rest } = current
      return passphraseChange?.former === passphrase ? { ...rest, passphrase } : { ...current, passphrase }
    })
    task.log('The target now uses the new passphrase')
    await targets.measure(changed, task.signal)
  }

  return {
    async change(target: StoredTarget, wanted: BackupPassphraseChange, by: Requestor) {
      const { name, config } = target
      if (wanted.existing)
        return await start(target, 'change', 'Update the passphrase', by, task =>
          adopt(target, wanted.passphrase, task),
        )
      requireWritable(target)
      if (wanted.passphrase === config.passphrase)
        throw invalidField('passphrase', 'This is the current passphrase. Enter a different one.')
      if (unfinishedChange(config) !== undefined)
        throw new ApiError('illegal_state', `The former passphrase of "${name}" is still valid. Revoke it first.`)
      return await start(target, 'change', 'Change the passphrase', by, task => replace(target, wanted, task))
    },

    async revoke(target: StoredTarget, by: Requestor) {
      requireWritable(target)
      if (unfinishedChange(target.config) === undefined)
        throw new ApiError('illegal_state', `"${target.name}" has no former passphrase that is still valid.`)
      return await start(target, 'revoke', 'Revoke the former passphrase', by, async task => {
        await save(target.id, target.config, current => {
          const { passphraseChange: change } = current
          return change ? { ...current, passphraseChange: { ...change, isFormerKept: false } } : current
        })
        await proceed(target.id, task)
      })
    },

    /** After an interruption, and for a USB drive that was not plugged in. */
    resume: (target: StoredTarget, by: Requestor) =>
      start(target, 'change', 'Finish changing the passphrase', by, task => proceed(target.id, task)),
  }
}
