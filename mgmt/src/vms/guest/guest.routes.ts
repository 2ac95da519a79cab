import { z } from 'zod'
import { IdParams } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Routes } from '../../core/api/http.ts'
import { BYTES } from '../../core/api/stream-body.ts'
import { GUEST_LIMITS } from './guest.rules.ts'
import {
  Guest,
  GuestCommand,
  GuestFileQuery,
  GuestFreeze,
  GuestOutput,
  GuestPasswordChange,
  GuestSshKeys,
} from './guest.schema.ts'
import type { GuestService } from './guest.service.ts'

const tags = ['guests']
const Bytes = z.unknown().meta({ type: 'string', format: 'binary' })
const DONE = { 204: z.null() }

/** Files are sent unchanged and held in memory: these routes accept no other type, and limit the size. */
const uploadRoute =
  (guests: GuestService): Routes =>
  api => {
    api.removeAllContentTypeParsers()
    api.addContentTypeParser(BYTES, { parseAs: 'buffer' }, (_request, body, done) => done(null, body))
    api.put(
      '/vms/:id/guest/file',
      {
        schema: {
          operationId: 'writeGuestFile',
          tags,
          summary: 'Write a file of up to 16 MiB in the guest',
          params: IdParams,
          querystring: GuestFileQuery,
          consumes: [BYTES],
          body: Bytes,
          response: DONE,
        },
        bodyLimit: GUEST_LIMITS.fileBytes,
        config: { permission: 'vms:write', audit: 'vm.guest.write-file' },
      },
      async (request, reply) => {
        const { body } = request
        if (!Buffer.isBuffer(body)) throw new ApiError('unsupported_media_type', `Send the file as ${BYTES}.`)
        await guests.writeFile(request.params.id, request.query.path, body)
        return reply.code(204).send(null)
      },
    )
  }

/** `/vms/{id}/guest`: the system inside a VM. Changes are made as its root. */
export function guestRoutes(guests: GuestService): Routes {
  return async api => {
    api.get(
      '/vms/:id/guest',
      {
        schema: {
          operationId: 'getGuest',
          tags,
          summary: 'Get guest information from the guest agent',
          params: IdParams,
          response: { 200: Guest },
        },
        config: { permission: 'vms:read' },
      },
      async request => await guests.info(request.params.id),
    )

    api.post(
      '/vms/:id/guest/actions/run',
      {
        schema: {
          operationId: 'runGuestCommand',
          tags,
          summary: 'Run a command in the guest and get its output',
          params: IdParams,
          body: GuestCommand,
          response: { 200: GuestOutput },
        },
        // Its output may contain secrets, and is not stored.
        config: { permission: 'vms:write', audit: 'vm.guest.run', idempotent: false },
      },
      async request => await guests.run(request.params.id, request.body),
    )

    api.post(
      '/vms/:id/guest/actions/set-password',
      {
        schema: {
          operationId: 'setGuestPassword',
          tags,
          summary: 'Set the password of a user in the guest',
          params: IdParams,
          body: GuestPasswordChange,
          response: DONE,
        },
        config: { permission: 'vms:write', audit: 'vm.guest.set-password', idempotent: false },
      },
      async (request, reply) => {
        await guests.setPassword(request.params.id, request.body.user, request.body.password)
        return reply.code(204).send(null)
      },
    )

    api.post(
      '/vms/:id/guest/actions/add-ssh-keys',
      {
        schema: {
          operationId: 'addGuestSshKeys',
          tags,
          summary: 'Add SSH keys for a user in the guest',
          params: IdParams,
          body: GuestSshKeys,
          response: DONE,
        },
        config: { permission: 'vms:write', audit: 'vm.guest.add-ssh-keys' },
      },
      async (request, reply) => {
        await guests.addSshKeys(request.params.id, request.body.user, request.body.sshKeys)
        return reply.code(204).send(null)
      },
    )

    api.post(
      '/vms/:id/guest/actions/set-time',
      {
        schema: {
          operationId: 'setGuestTime',
          tags,
          summary: 'Synchronise the guest clock with the host',
          params: IdParams,
          response: DONE,
        },
        config: { permission: 'vms:write', audit: 'vm.guest.set-time' },
      },
      async (request, reply) => {
        await guests.setTime(request.params.id)
        return reply.code(204).send(null)
      },
    )

    api.post(
      '/vms/:id/guest/actions/freeze',
      {
        schema: {
          operationId: 'freezeGuest',
          tags,
          summary: 'Freeze all guest file systems for a limited time',
          params: IdParams,
          body: GuestFreeze,
          response: DONE,
        },
        config: { permission: 'vms:write', audit: 'vm.guest.freeze' },
      },
      async (request, reply) => {
        await guests.freeze(request.params.id, request.body.seconds)
        return reply.code(204).send(null)
      },
    )

    api.post(
      '/vms/:id/guest/actions/thaw',
      {
        schema: {
          operationId: 'thawGuest',
          tags,
          summary: 'Thaw frozen file systems',
          params: IdParams,
          response: DONE,
        },
        config: { permission: 'vms:write', audit: 'vm.guest.thaw' },
      },
      async (request, reply) => {
        await guests.thaw(request.params.id)
        return reply.code(204).send(null)
      },
    )

    api.get(
      '/vms/:id/guest/file',
      {
        schema: {
          operationId: 'readGuestFile',
          tags,
          summary: 'Read a file of up to 16 MiB from the guest',
          params: IdParams,
          querystring: GuestFileQuery,
          produces: [BYTES],
        },
        config: { permission: 'vms:write', audit: 'vm.guest.read-file' },
      },
      async (request, reply) => {
        const content = await guests.readFile(request.params.id, request.query.path)
        return reply.type(BYTES).header('content-disposition', 'attachment').send(content)
      },
    )

    await api.register(async scope => void uploadRoute(guests)(scope))
  }
}
