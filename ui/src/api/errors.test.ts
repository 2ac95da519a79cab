import { describe, expect, it } from 'vitest'
import { ApiFailure, failureOf, fieldErrors, isProxyLimit, toFailure } from './errors.ts'

const answer = (status: number, body: string) => new Response(body, { status })

describe('failureOf', () => {
  it('keeps the message of the service', async () => {
    const body = { code: 'name_taken', message: 'Choose another name.', requestId: 'r-1', details: { name: 'web' } }
    expect(await failureOf(answer(409, JSON.stringify(body)))).toMatchObject({ status: 409, ...body })
  })

  it('explains a response that is not from the API, such as a proxy’s page', async () => {
    const failure = await failureOf(answer(502, '<h1>Bad gateway</h1>'))
    expect(failure).toMatchObject({ status: 502, code: 'unexpected', requestId: undefined })
    expect(failure.message).toMatch(/proxy.*502/)
    const tooLarge = await failureOf(answer(413, '<h1>Request Entity Too Large</h1>'))
    expect(tooLarge.message).toContain('client_max_body_size')
    expect(isProxyLimit(tooLarge)).toBe(true)
    const own = { code: 'too_large', message: 'The upload exceeds its declared size.', requestId: 'r-1' }
    expect(isProxyLimit(await failureOf(answer(413, JSON.stringify(own))))).toBe(false)
  })
})

it('finds the messages of single fields', () => {
  const issues = [
    { in: 'body', path: 'config.subnet', message: 'is no network' },
    { in: 'body', path: ['disks', 0], message: 'too large' },
    { in: 'body', path: 'odd', message: 7 },
  ]
  const failure = new ApiFailure(400, { code: 'invalid_request', message: 'Not valid', details: { issues } })
  expect(fieldErrors(failure)).toEqual({ 'config.subnet': 'It is no network.', 'disks.0': 'Too large.' })
  expect(fieldErrors(new ApiFailure(500, { code: 'internal', message: 'x' }))).toEqual({})
  expect(fieldErrors(new Error('x'))).toEqual({})
})

it('converts any thrown value into a failure', () => {
  expect(toFailure(new Error('broken')).message).toBe('broken')
  expect(toFailure('text').message).toBe('text')
  const own = new ApiFailure(404, { code: 'not_found', message: 'gone' })
  expect(toFailure(own)).toBe(own)
})
