import { expect, test } from 'vitest'
import { z } from 'zod'
import { VmConfig } from '../../model/vms/vm.schema.ts'
import { withCurrentSettings } from '../lifecycle/current-settings.rules.ts'
import { SAVED_REFERENCES, usableSettings } from './saved-settings.rules.ts'

/** The dotted paths of all fields in a JSON schema that are named like a reference. */
function referencesIn(schema: unknown, path: string[] = []): string[] {
  if (typeof schema !== 'object' || schema === null) return []
  return Object.entries(schema).flatMap(([keyword, value]) =>
    keyword === 'properties'
      ? Object.entries(value).flatMap(([name, field]) =>
          /Ids?$/.test(name) ? [...path, name].join('.') : referencesIn(field, [...path, name]),
        )
      : referencesIn(value, path),
  )
}

const configOf = (settings: object) => ({ cdromImageId: null, nics: [], ...settings }) as unknown as VmConfig
const here = { missingIds: new Set(['gone']), isOtherHost: false }

test('each reference in the settings of a VM has a rule for snapshots', () => {
  const found = referencesIn(z.toJSONSchema(VmConfig, { unrepresentable: 'any' }))
  const ofResources = found.filter(path => !/^generationId$|^(usb|pci)Devices\./.test(path))
  expect(ofResources.sort()).toEqual(Object.keys(SAVED_REFERENCES).sort())
})

test.each(Object.entries(SAVED_REFERENCES).filter(([, rule]) => rule !== 'blocks deletion'))(
  '%s is %s',
  (path, rule) => {
    const [name = '', inner] = path.split('.')
    const { config, changes } = usableSettings(
      configOf({ [name]: inner ? [{ [inner]: 'gone' }] : 'gone' }),
      configOf({}),
      here,
    )
    expect(JSON.stringify(withCurrentSettings(configOf({}), config))).not.toContain('gone')
    expect(changes).toHaveLength(rule === 'dropped on use' ? 1 : 0)
  },
)

test('an adapter without its network keeps its MAC address, and is not connected to another one', () => {
  const saved = configOf({ nics: [{ id: 'a', mac: 'm', networkId: 'gone', fixedAddress: '10.0.0.2' }] })
  const { config } = usableSettings(saved, configOf({ nics: [{ id: 'a', networkId: 'lan' }] }), here)
  expect(config.nics).toEqual([{ id: 'a', mac: 'm', networkId: 'lan', connected: false }])
})

test('devices come back only on the host that has them', () => {
  const saved = configOf({ pciDevices: [{ address: '0000:01:00.0' }] })
  expect(usableSettings(saved, configOf({}), here)).toEqual({ config: saved, changes: [] })
  expect(usableSettings(saved, configOf({}), { ...here, isOtherHost: true }).config.pciDevices).toEqual([])
})
