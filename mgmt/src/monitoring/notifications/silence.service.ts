import { invalidField } from '../../core/api/invalid-field.ts'
import { asStored, createResourceService, type ResourceCore } from '../../core/kinds/resource.service.ts'
import { silenceKind } from '../../model/alerts/notification.kind.ts'
import { silenceStatus } from '../../model/alerts/silence.rules.ts'
import { requireTagProjects } from '../../model/projects/tag-projects.rules.ts'

export function createSilenceService(core: ResourceCore) {
  const plain = createResourceService(core, silenceKind, {
    limit: { max: 200, advice: 'Silence VMs by tag instead of individually.' },
    async check({ config }) {
      const { startsAt, endsAt } = config
      if (Date.parse(endsAt) <= Date.now()) throw invalidField('endsAt', 'The end must be in the future.')
      if (startsAt !== null && Date.parse(endsAt) <= Date.parse(startsAt))
        throw invalidField('endsAt', 'The end must be after the start.')
      return requireTagProjects(core.level, config)
    },
    view: all => asStored(all).map(each => ({ ...each, state: { status: silenceStatus(each.config, Date.now()) } })),
  })
  /** Deleting expired silences here keeps their number bounded without background work. */
  const create: typeof plain.create = async body => {
    for (const { id, config } of await plain.list())
      if (silenceStatus(config, Date.now()) === 'expired') await plain.store.delete(id)
    return await plain.create(body)
  }
  return { ...plain, create }
}
