import { expect, it } from 'vitest'
import { crowdingIn } from './crowding.rules.ts'

const consumerNamed = (user: string) => ({
  user,
  projectIds: [user.charAt(0)],
  isAdministrator: user.endsWith('admin'),
})

it.each([
  [{ ana: 20, al: 10, admin: 40 }, []],
  [{ ana: 20, al: 20, zoe: 10, admin: 30 }, ['ana', 'al']],
  [{ admin: 50, zoe: 10 }, ['admin']],
])('of a chain with the records %j, %j have had their share', (counts, expected) => {
  const isFull = crowdingIn(
    Object.entries(counts).map(([name, count]) => ({ name, count })),
    consumerNamed,
    100,
  )
  const users = ['ana', 'al', 'zoe', 'admin', 'second-admin']
  expect(users.filter(user => isFull(consumerNamed(user)))).toEqual(expected)
})
