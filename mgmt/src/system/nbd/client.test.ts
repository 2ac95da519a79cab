import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { listenOn } from '../libvirt/unix-sockets.ts'
import { NbdClient } from './client.ts'
import { ALLOCATION, INFO_EXPORT, integers, MAGIC, NbdError, OPTION_REPLY } from './wire.ts'

const reply = (type: number, data: Buffer = Buffer.alloc(0)) =>
  Buffer.concat([integers([8, MAGIC.optionReply], [4, 0], [4, type], [4, data.length]), data])

it.for([
  ['a truncated size', integers([2, INFO_EXPORT], [4, 1]), 'the NBD server sent no size'],
  ['a size of exabytes', integers([2, INFO_EXPORT], [8, 2n ** 62n]), 'the NBD server sent an impossible size'],
] as const)('refuses an export with %s', async ([, info, message]) => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-nbd-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const path = join(directory, 'socket')
  const greeting = integers([8, MAGIC.greeting], [8, MAGIC.option], [2, 3])
  const ack = reply(OPTION_REPLY.ack)
  const server = await listenOn(path, socket =>
    socket.write(Buffer.concat([greeting, ack, ack, reply(OPTION_REPLY.info, info), ack])),
  )
  onTestFinished(() => server.close())
  await expect(NbdClient.open(path, 'disk', ALLOCATION, new AbortController().signal)).rejects.toEqual(
    new NbdError(message),
  )
})
