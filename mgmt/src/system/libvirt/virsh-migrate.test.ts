import { expect, it } from 'vitest'
import { migrateArgs, parseJobInfo } from './virsh-migrate.ts'

it('reads what a migration still has to send', () => {
  const running = [
    'Job type:         Unbounded   ',
    'Operation:        Outgoing migration',
    'Time elapsed:     2032         ms',
    'Data processed:   93.121 MiB',
    'Data remaining:   1.500 GiB',
    'Data total:       2.000 GiB',
    'Memory remaining: 1.000 MiB',
    'Iteration:        7',
  ].join('\n')
  expect(parseJobInfo(running)).toEqual({ pass: 7, remainingBytes: 1.5 * 1024 ** 3, totalBytes: 2 * 1024 ** 3 })
  expect(parseJobInfo('Job type:         Unbounded   \nTime elapsed:     3  ms')).toEqual({
    pass: 0,
    remainingBytes: 0,
    totalBytes: 0,
  })
  expect(parseJobInfo('Job type:         None        \n')).toBeUndefined()
})

const sockets = { source: '/run/source', control: '/run/control', memory: '/run/memory', disks: '/run/disks' }

it('copies only the disks that it is given, and describes them as the other host has them', () => {
  const copied = { targets: ['vda', 'sdb'], liveXml: '/tmp/live', inactiveXml: '/tmp/inactive' }
  const args = migrateArgs('vm', sockets, { differences: copied })
  expect(args.filter(arg => !migrateArgs('vm', sockets).includes(arg))).toEqual([
    ...['--copy-storage-all', '--migrate-disks', 'vda,sdb', '--disks-uri', 'unix:///run/disks'],
    ...['--xml', '/tmp/live', '--persistent-xml', '/tmp/inactive'],
  ])
  const shallow = migrateArgs('vm', sockets, { differences: { ...copied, isShallow: true } })
  expect(shallow.filter(arg => arg.startsWith('--copy'))).toEqual(['--copy-storage-inc'])
})

it('copies no disk when only the definition differs', () => {
  const args = migrateArgs('vm', sockets, {
    differences: { targets: [], liveXml: '/tmp/live', inactiveXml: '/tmp/inactive' },
  })
  expect(args).toContain('--xml')
  expect(args).not.toContain('--copy-storage-all')
})

it('gives the domain another name only when it is told to', () => {
  expect(migrateArgs('vm', sockets, { name: 'web' }).join(' ')).toContain(' --dname web --migrateuri ')
  expect(migrateArgs('vm', sockets)).not.toContain('--dname')
})

it('lets the other host resume the domain only on request, and never lets libvirtd drive the migration', () => {
  const args = migrateArgs('vm', sockets)
  expect(args).toContain('--suspend')
  expect(migrateArgs('vm', sockets, { targetResumes: true }).join(' ')).not.toMatch(/--suspend|--p2p/)
  expect(args.slice(-4)).toEqual([
    '--migrateuri',
    'unix:///run/memory',
    'vm',
    'qemu+unix:///system?socket=/run/control',
  ])
})

it('sends the memory on one connection, whose loss QEMU survives', () => {
  expect(migrateArgs('vm', sockets)).not.toContain('--parallel')
})
