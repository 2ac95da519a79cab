import { EMPTY_SLOT, type PartitionLabel, provisional, TYPE } from './layout.ts'
import type { PartitionDefinition } from './plan.steps.ts'

/** Definition files for systemd-repart (repart.d(5)). Pure. */

export interface DefinitionFile {
  name: string
  text: string
}

/**
 * One file per partition; their names define the order. Sizes are whole kibibytes, because repart rounds them anyway.
 */
export function repartFiles(definitions: readonly PartitionDefinition[]): DefinitionFile[] {
  return definitions.map((definition, index) => ({
    name: `${String((index + 1) * 10)}-${definition.label.toLowerCase()}.conf`,
    text: `[Partition]\n${settings(definition)
      .map(([key, value]) => `${key}=${value}\n`)
      .join('')}`,
  }))
}

/** The initial labels of partitions whose final ones differ. */
const FIRST_LABELS: Partial<Record<PartitionLabel, string>> = {
  'root-B': EMPTY_SLOT,
  'verity-B': EMPTY_SLOT,
  state: provisional('state'),
  local: provisional('local'),
}

function settings(definition: PartitionDefinition): [key: string, value: string | number][] {
  const { type, label, uuid, minBytes, maxBytes, format, encrypt } = definition
  return [
    ['Type', type === 'raid' ? TYPE.raid : type],
    ['Label', FIRST_LABELS[label] ?? label],
    ...(uuid === null ? [] : [['UUID', uuid] as [string, string]]),
    ['SizeMinBytes', minBytes],
    ...(maxBytes === null ? [] : [['SizeMaxBytes', maxBytes] as [string, number]]),
    ...(format === null ? [] : [['Format', format] as [string, string]]),
    ...(encrypt ? [['Encrypt', 'key-file'] as [string, string]] : []),
  ]
}
