import { expect, it } from 'vitest'
import { parseTargets, withLogin } from './iscsiadm.ts'

it('reads the targets of a storage system', () => {
  const output = '10.0.0.5:3260,1 iqn.2026-12.example:disks\n[fd00::5]:3260,2 iqn.2026-12.example:disks\n\n'
  expect(parseTargets(output)).toEqual([
    { target: 'iqn.2026-12.example:disks', portal: { address: '10.0.0.5', port: 3260 } },
    { target: 'iqn.2026-12.example:disks', portal: { address: 'fd00::5', port: 3260 } },
  ])
})

it('reads targets without a portal group', () => {
  const output = '192.0.2.5:3260,-1 iqn.2005-10.org.freenas.ctl:vms\n[fe80::1%eth0]:3260,-1 disks\r\nnas:3260 a b\n'
  expect(parseTargets(output).map(({ target, portal }) => [portal.address, target])).toEqual([
    ['192.0.2.5', 'iqn.2005-10.org.freenas.ctl:vms'],
    ['fe80::1%eth0', 'disks'],
    ['nas', 'a b'],
  ])
})

it('replaces the login in the settings of a target', () => {
  const record =
    '# BEGIN RECORD 2.1.11\nnode.name = x\nnode.session.auth.authmethod = None\nnode.startup = manual\n# END RECORD\n'
  const chap = withLogin(record, { user: 'host1', password: 'secret = 12' })
  expect(chap).toBe(
    '# BEGIN RECORD 2.1.11\nnode.name = x\nnode.startup = manual\nnode.session.auth.authmethod = CHAP\n' +
      'node.session.auth.username = host1\nnode.session.auth.password = secret = 12\n# END RECORD\n',
  )
  const mutual = withLogin(chap, { user: 'host1', password: 'one', mutual: { user: 'array', password: 'two' } })
  expect(mutual).toContain('auth.username_in = array\nnode.session.auth.password_in = two\n')
  expect(withLogin(mutual, undefined)).not.toContain('_in')
  expect(withLogin(chap, undefined)).not.toContain('host1')
})
