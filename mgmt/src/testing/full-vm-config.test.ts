import { expect, it } from 'vitest'
import { z } from 'zod'
import { VmConfig } from '../model/vms/vm.schema.ts'
import { differingPaths, fullVmConfig } from './full-vm-config.ts'

/** The paths of the schema at which a value has nothing, or the default. */
function unsetIn(schema: z.core.$ZodType, value: unknown, path = 'config'): string[] {
  if (value === undefined || value === null) return [path]
  if (schema instanceof z.ZodDefault && differingPaths(schema.def.defaultValue, value).length === 0) return [path]
  if (schema instanceof z.ZodArray) return unsetIn(schema.element, (value as unknown[])[0], `${path}.0`)
  if (schema instanceof z.ZodObject)
    return Object.entries(schema.shape).flatMap(([key, field]) =>
      unsetIn(field, (value as Record<string, unknown>)[key], `${path}.${key}`),
    )
  const { innerType } = schema._zod.def as { innerType?: z.core.$ZodType }
  return innerType ? unsetIn(innerType, value, path) : []
}

it('sets every field of the config of a VM to a valid value', () => {
  const config = fullVmConfig()
  expect(VmConfig.parse(config)).toEqual(config)
  expect(unsetIn(VmConfig, config)).toEqual([])
})

it('notices a field that is forgotten, at any depth', () => {
  const { tpm: _, nics, ...config } = fullVmConfig()
  const lacking = { ...config, guestType: 'other', nics: nics.map(({ pciSlot: _, ...nic }) => nic) }
  expect(unsetIn(VmConfig, lacking)).toEqual(['config.guestType', 'config.tpm', 'config.nics.0.pciSlot'])
})
