import type { Resource } from '../../core/kinds/declarations.ts'
import type { ResourceService } from '../../core/kinds/resource.service.ts'
import { kindRestorer } from '../../core/restore/kind-restorer.ts'
import { AWAITING_VMS, awaitedVms } from '../../core/restore/references.rules.ts'
import type { Restorer } from '../../core/restore/restorer.ts'
import { denies } from './precedence.rules.ts'
import type { SecurityGroupConfig, SecurityRule } from './security-group.schema.ts'

type Groups = Pick<ResourceService<SecurityGroupConfig, Resource<SecurityGroupConfig>, unknown>, 'kind' | 'store'>

export const securityGroupRestorer = (groups: Groups): Restorer =>
  kindRestorer(groups, {
    /** Leaving out a rule that allows opens nothing. */
    adapt({ config }, site) {
      const rules = config.rules.flatMap((rule): SecurityRule | [] => {
        if (rule.peer.type !== 'group') return rule
        const securityGroupId = site.idOf('security-groups', rule.peer.securityGroupId)
        return securityGroupId === undefined ? [] : { ...rule, peer: { type: 'group', securityGroupId } }
      })
      if (rules.filter(denies).length < config.rules.filter(denies).length)
        return { obstacle: 'One of its deny rules names a group that cannot be restored.' }
      const { mandatory } = config
      const projectIds = mandatory?.projectIds.flatMap(id => site.idOf('projects', id) ?? []) ?? []
      if (mandatory && projectIds.length < mandatory.projectIds.length)
        return { obstacle: 'One of its projects cannot be restored.' }
      return {
        config: { ...config, rules, ...(mandatory && { mandatory: { ...mandatory, projectIds } }) },
        notes: [
          awaitedVms(config.vmIds, site),
          rules.length < config.rules.length && 'Rules that name an unreadable group are left out.',
        ],
      }
    },
    async create(group, run) {
      const { id, config } = group
      const rules = config.rules.filter(({ peer }) => peer.type !== 'group')
      await groups.store.create({ ...group, config: { ...config, rules } }, AWAITING_VMS)
      if (rules.length < config.rules.length)
        run.later('its rules that name other groups', () => groups.store.update(id, { config }))
    },
  })
