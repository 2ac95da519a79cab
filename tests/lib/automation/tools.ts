import { expect } from 'vitest'
import { resourcesOf } from '../../../automation/resources/derive.ts'
import type { Values } from '../../../automation/resources/model.ts'
import document from '../../../mgmt/openapi.json' with { type: 'json' }
import { Ansible } from './ansible.ts'
import { asArguments } from './every-resource.ts'
import { Tofu } from './tofu.ts'
import type { Environment } from './workspace.ts'

/** Manages one resource, whose values are spelled as in `examples.ts`. */
export interface Tool extends Disposable {
  /** Expects one change, and no difference afterwards. */
  apply(values: Values): Promise<void>
  remove(): Promise<void>
}

async function withTofu(env: Environment, kind: string): Promise<Tool> {
  const { settings } = resourcesOf(document).find(({ name }) => name === kind) ?? expect.fail(`${kind} is unknown`)
  const tofu = await Tofu.open(env)
  return {
    async apply(values) {
      const resource = { [`limiquantix_${kind}`]: { it: asArguments(settings, values) } }
      tofu.write('main.tf.json', JSON.stringify({ resource }))
      expect(await tofu.apply()).toMatch(/(1 added, 0|0 added, 1) changed, 0 destroyed/)
      expect(await tofu.plan()).toContain('No changes.')
    },
    remove: async () => expect(await tofu.destroy()).toContain('1 destroyed'),
    [Symbol.dispose]: () => tofu[Symbol.dispose](),
  }
}

async function withAnsible(env: Environment, kind: string): Promise<Tool> {
  const ansible = await Ansible.open(env)
  let applied: Values = {}
  const apply = async (values: Values) => {
    applied = values
    for (const isChanged of [true, false]) {
      const { msg, changed } = await ansible.module(kind, values)
      expect(msg ?? changed).toBe(isChanged)
    }
  }
  return {
    apply,
    remove: () => apply({ ...applied, state: 'absent' }),
    [Symbol.dispose]: () => ansible[Symbol.dispose](),
  }
}

export const TOOLS = { OpenTofu: withTofu, Ansible: withAnsible }
