import { expect } from 'vitest'
import { itemsOf, type Values, valuesOf } from '../../../automation/resources/model.ts'
import type { Ansible } from './ansible.ts'
import { argumentsOf, type Edit, LISTS, type List } from './device-edits.ts'
import type { Planned, Replacement } from './protocol.ts'

/** What a tool shows before it applies an edit. */
export interface Preview {
  refusal: string | undefined
  isChanged: boolean
  /** The VM afterwards, with the tools' names of the arguments. */
  shown: Values
  /** Whether the lists of `shown` include the devices that the configuration does not have. */
  showsForeign: boolean
  announcesDeletion(volumeId: string): boolean
  apply(): Promise<unknown>
}

export interface DeviceTool {
  /** Whether a VM that replaces another one gets its disks. */
  carriesDisks: boolean
  preview(edit: Edit, replacement?: Replacement): Promise<Preview>
  destroy(): Promise<unknown>
}

export const identityKey = (list: List) => (list === 'disks' ? 'volume_id' : 'mac')

export interface OneResource {
  plan(config: Values, replacement?: Replacement): Promise<Planned>
  destroy(): Promise<unknown>
}

const accepting = new WeakSet<Edit['design']>()

export const withTerraform = (resource: OneResource, name: string): DeviceTool => ({
  carriesDisks: true,
  async preview({ design, removed }, replacement) {
    // The plan after a removal has to repeat the argument, or it would show a change.
    const accepted = removed?.[0] === 'disks' || accepting.has(design)
    if (accepted) accepting.add(design)
    const config = { name, ...argumentsOf(design, null), ...(accepted && { accept_loss: ['data'] }) }
    const plan = await resource.plan(config, replacement)
    return {
      refusal: plan.errors[0],
      isChanged: plan.action !== 'none',
      shown: plan.after,
      showsForeign: false,
      announcesDeletion: id => plan.warnings.some(text => /be deleted/.test(text) && text.includes(id)),
      apply: plan.apply,
    }
  },
  destroy: () => resource.destroy(),
})

/** Check mode is its plan. A task has to say what it removes, and a replacement takes two tasks. */
export function withAnsible(ansible: Ansible, name: string): DeviceTool {
  const run = async (options: Values) => expect((await ansible.module('vm', { name, ...options })).msg).toBeUndefined()
  return {
    carriesDisks: false,
    async preview({ design, removed }, replacement) {
      const task = argumentsOf(design, {})
      for (const list of LISTS) {
        if (removed?.[0] !== list) continue
        const { name, identity } = removed[1]
        task[list] = [
          { ...(name ? { name } : { [identityKey(list)]: identity }), state: 'absent' },
          ...itemsOf(task[list]),
        ]
      }
      const check = (options: Values) => ansible.module('vm', { name, ...options, _ansible_check_mode: true })
      const { msg, changed, diff } = await check(replacement ? { state: 'absent' } : task)
      const has = (vm: unknown, id: string) => itemsOf(valuesOf(vm).disks).some(disk => disk.volume_id === id)
      return {
        refusal: msg,
        isChanged: changed === true,
        shown: replacement ? task : valuesOf(diff?.after),
        showsForeign: !replacement,
        announcesDeletion: id => has(diff?.before, id) && !has(diff?.after, id),
        async apply() {
          if (replacement) await run({ state: 'absent' })
          await run(task)
        },
      }
    },
    destroy: () => run({ state: 'absent' }),
  }
}
