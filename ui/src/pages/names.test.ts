import { describe, expect, it } from 'vitest'
import { freeName, takenNames, vmNameFrom } from './names.ts'

describe('taken names', () => {
  const taken = takenNames([{ name: 'Web' }, { name: 'db' }])
  it('are avoided by suggestions, which stay valid', () => {
    expect(freeName('web', taken)).toBe('web-2')
    expect(freeName('cache', taken)).toBe('cache')
    const long = 'x'.repeat(63)
    const next = freeName(long, new Set([long]))
    expect(next).toBe(`${'x'.repeat(61)}-2`)
  })
})

it.each([
  ['debian-13.1.0-amd64-netinst', 'debian'],
  ['Fedora_Server', 'fedora'],
  ['9front', 'vm'],
  [undefined, 'vm'],
])('names a VM after %s', (image, name) => expect(vmNameFrom(image)).toBe(name))
