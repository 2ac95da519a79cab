import { describe, expect, it } from 'vitest'
import { renderPolicy } from './policy.render.ts'
import type { SecurityRule } from './security-group.schema.ts'

const ssh = (id: string): SecurityRule => ({
  id,
  direction: 'inbound',
  protocol: 'tcp',
  ports: '22',
  peer: { type: 'any' },
  description: '',
  log: false,
})

function sshRows(rules: SecurityRule[]) {
  const ports = [{ id: 'nic', mac: '52:54:00:00:00:01', networkId: 'lan', vmName: 'web', hostId: 'here' }]
  const segments = [{ id: 'lan', bridge: 'br-uplink', vlan: null, ports }]
  const groups = [{ id: 'web', mode: 'enforce' as const, rules, portIds: ['nic'], addresses: [] }]
  return renderPolicy({ groups, segments }, []).filter(({ columns }) => String(columns.match).includes('tcp.dst == 22'))
}

describe('the ACL of a rule', () => {
  it('is renamed, not replaced, when an equal rule takes its place', () => {
    const [key] = sshRows([ssh('old')]).map(row => row.key)
    expect(sshRows([ssh('new')])).toMatchObject([{ key, columns: { name: ['web/new'] } }])
  })

  it('belongs to the first of equal rules', () => {
    expect(sshRows([ssh('first'), ssh('second')])).toMatchObject([{ columns: { name: ['web/first'] } }])
  })
})
