import { expect, test } from 'vitest'
import { parsePaths } from '../../system/disks/multipath.ts'
import { createPathRecovery } from './iscsi.path-recovery.ts'

test('the paths to a disk are read from its status', () => {
  const status = '0 4194304 multipath 2 0 0 0 1 2 E 0 2 2 8:0 F 1 0 1 8:16 A 0 0 1 \n'
  expect(parsePaths(status)).toEqual([
    { path: '8:0', isActive: false },
    { path: '8:16', isActive: true },
  ])
})

test('a disk is looked after when its connection is back, until it is used for good', async () => {
  const session = { isConnected: true, disks: ['sda'] }
  const used = [true, true, true]
  const asked: string[] = []
  const revive = createPathRecovery({
    sessions: async () => [session],
    multipathOf: async disk => ({ name: `joined-${disk}` }),
    async reinstatePaths(name) {
      asked.push(name)
      return used.shift() ?? true
    },
  })
  for (let look = 0; look < 5; look++) await revive()
  expect(asked).toEqual(['joined-sda', 'joined-sda', 'joined-sda'])

  session.isConnected = false
  await revive()
  expect(asked).toHaveLength(3)
  session.isConnected = true
  used.push(false, true, false)
  for (let look = 0; look < 9; look++) await revive()
  expect(asked).toHaveLength(3 + 6)
})
