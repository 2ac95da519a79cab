import { expect, it } from 'vitest'
import { databasesAt, firstObject } from './ovsdb.ts'

it('a message ends with its last brace, wherever the stream is cut', async () => {
  const message = { result: [{ name: 'a "}" and a \\', rows: [{}] }] }
  const text = `${JSON.stringify(message)}{"next":1}`
  expect(await firstObject([text])).toEqual(message)
  expect(await firstObject([...text])).toEqual(message)
  await expect(firstObject([text.slice(0, 20)])).rejects.toThrow('closed the connection')
})

it('a server that does not run is an error', async () => {
  await expect(databasesAt('/nonexistent/db.sock')('OVN_Northbound', [])).rejects.toMatchObject({ code: 'ENOENT' })
})
