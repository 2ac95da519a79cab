import type { VmwareMapping, VmwareMappingChoices, VmwareMappingItem } from '../../../../../mgmt/api-types.ts'

/** A mapping with the changes that the user has not applied yet. */
export type Draft = {
  mapping: VmwareMapping
  choices: VmwareMappingChoices
  change: (changed: VmwareMappingChoices) => void
}

/** The value of the control for one item, and its change. */
export const controlOf = (
  { choices, change }: Draft,
  field: 'portGroups' | 'datastores' | 'disks' | 'ruleHosts',
  { ref, choice }: Pick<VmwareMappingItem, 'ref' | 'choice'>,
) => ({
  value: choices[field]?.[ref] ?? choice ?? '',
  onChange: (value: string) => change({ [field]: { ...choices[field], [ref]: value } }),
})

const proposalsIn = (items: readonly VmwareMappingItem[]): Record<string, string> =>
  Object.fromEntries(
    items.flatMap(({ ref, status, choice }) => (status === 'proposed' && choice ? [[ref, choice]] : [])),
  )

/** Repeats the proposals that the page shows, because the service may propose others by now. */
export const requestOf = ({ mapping, choices }: Draft): VmwareMappingChoices => ({
  ...choices,
  portGroups: { ...proposalsIn(mapping.portGroups), ...choices.portGroups },
  datastores: { ...proposalsIn(mapping.datastores), ...choices.datastores },
})
