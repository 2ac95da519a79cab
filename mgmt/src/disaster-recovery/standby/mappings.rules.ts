import { invalidField } from '../../core/api/invalid-field.ts'
import type { Mappings } from './mappings.schema.ts'

export const tenancyReferences = {
  projectId: { to: 'projects', ids: (config: Mappings) => config.projectMappings?.map(each => each.projectId) ?? [] },
  securityGroupId: {
    to: 'security-groups',
    ids: (config: Mappings) => config.securityGroupMappings?.map(each => each.securityGroupId) ?? [],
  },
}

/** The first mapping for a name decides. */
export const joinMappings = (all: readonly Mappings[]) => ({
  networkMappings: all.flatMap(each => each.networkMappings ?? []),
  projectMappings: all.flatMap(each => each.projectMappings ?? []),
  securityGroupMappings: all.flatMap(each => each.securityGroupMappings ?? []),
})

/** For mappings that are about to be stored. */
export function checkMappings(mappings: Mappings): void {
  for (const { from, addresses } of mappings.networkMappings ?? [])
    for (const name of ['gateway', 'nameServers'] as const)
      if (addresses?.command?.includes(`{${name}}`) && addresses[name] === undefined)
        throw invalidField('networkMappings', `The command for "${from}" uses {${name}}, so enter a value for it.`)
  const lists = [
    ['networkMappings', 'network'],
    ['projectMappings', 'project'],
    ['securityGroupMappings', 'security group'],
  ] as const
  for (const [field, noun] of lists) {
    const names = mappings[field]?.map(({ from }) => from.toLowerCase()) ?? []
    if (new Set(names).size < names.length) throw invalidField(field, `A ${noun} can be mapped only once.`)
  }
}
