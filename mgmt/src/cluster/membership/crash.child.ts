/** A host that joins, forms or leaves a cluster, and loses power at one of the points below. */
import fs from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'

const { settings, action, point, admission } = JSON.parse(process.argv[2] ?? '')

const reach = (reached: string) => {
  if (reached === point) process.kill(process.pid, 'SIGKILL')
}
const isMembership = (path: unknown) => String(path).endsWith('membership.json')
const { rename, rm } = fs
fs.rename = async (from, to) => {
  if (isMembership(to)) reach('before the membership')
  await rename(from, to)
  if (isMembership(to)) reach('after the membership')
}
fs.rm = async (path, options) => {
  if (isMembership(path)) reach('records at home')
  await rm(path, options)
  if (isMembership(path)) reach('membership ended')
}
syncBuiltinESMExports()

const { startHost } = await import('../../testing/local-hosts.ts')
const host = await startHost(settings, local => {
  const { voter, openCopy } = local
  const { start } = voter
  voter.start = async (...given) => {
    await start(...given)
    reach('etcd started')
  }
  const open: typeof openCopy = membership => {
    reach('before the copy')
    const copy = openCopy(membership)
    const { commit } = copy
    copy.commit = async (...given) => {
      const result = await commit(...given)
      if (given[0].some(({ op }) => op === 'put')) reach('records copied')
      return result
    }
    return copy
  }
  return Object.create(local, { openCopy: { value: open } })
})
if (action === 'form') await host.form()
else if (action === 'enter') await host.enter(admission)
else await host.leave()
await host.close()
process.exit(0)
