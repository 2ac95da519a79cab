import type { Command } from 'commander'
import type { Vm } from '../../../mgmt/api-types.ts'
import { parseTags, uniqueTags, withoutTags } from '../../../mgmt/src/model/vms/tags.rules.ts'
import { hasCode } from '../../client/errors.ts'
import { LOSS_OPTION } from '../options.ts'
import { Session, segment } from '../session.ts'
import { say } from '../terminal.ts'

const ATTEMPTS = 10

type Change = (current: string[], given: string[]) => string[]

/** The API replaces all tags, so this starts again when another client has changed the VM in between. */
async function retag({ client }: Session, name: string, tagsFrom: (current: string[]) => string[]): Promise<Vm> {
  for (let attempt = 1; ; attempt++) {
    const { body: vm, etag } = await client.request<Vm>('GET', `/vms/${segment(name)}`)
    try {
      return await client.change<Vm>('PATCH', `/vms/${vm.id}`, { body: { tags: tagsFrom(vm.config.tags) }, etag })
    } catch (error) {
      if (!hasCode(error, 'etag_mismatch') || attempt === ATTEMPTS) throw error
    }
  }
}

const tagCommand = (description: string, change: Change) => (command: Command) => {
  command
    .description(description)
    .argument('<vm>')
    .argument('<tag...>')
    .option(...LOSS_OPTION)
    .action(async (name: string, words: string[]) => {
      const session = new Session(command)
      const given = words.flatMap(parseTags)
      const vm = await retag(session, name, current => change(current, given))
      if (session.options.json) session.show(vm)
      say(`Tags of ${vm.name}: ${vm.config.tags.join(', ') || 'none'}`)
    })
}

export const addTagsCommand = tagCommand('Add tags to a VM', (tags, given) => uniqueTags([...tags, ...given]))
export const removeTagsCommand = tagCommand('Remove tags from a VM', withoutTags)
