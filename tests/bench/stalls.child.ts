import { rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { isMainThread } from 'node:worker_threads'
import { cpuTimeMs } from '../../mgmt/src/testing/cpu-time.ts'

/**
 * Loaded into the service by `stalls.ts`. It watches the event loop for as long as a connection to its socket is open,
 * and costs nothing otherwise.
 */
const server = createServer({ allowHalfOpen: true }, socket => {
  const began = cpuTimeMs()
  let [last, stallMs] = [began, 0]
  const tick = () => {
    const now = cpuTimeMs()
    stallMs = Math.max(stallMs, now - last)
    last = now
  }
  const ticks = setInterval(tick, 2)
  socket.resume().on('end', () => {
    clearInterval(ticks)
    tick()
    socket.end(JSON.stringify({ stallMs, cpuMs: last - began }))
  })
  socket.write(' ')
})

if (isMainThread) {
  const path = join(dirname(process.argv[process.argv.indexOf('--config') + 1] ?? ''), 'stalls.sock')
  rmSync(path, { force: true })
  server.listen(path).unref()
}
