import { QueryClient, useQuery } from '@tanstack/react-query'
import { createElement } from 'react'
import { renderToString } from 'react-dom/server'
import { expect, it, onTestFinished, vi } from 'vitest'
import { firstPage } from './list-queries.ts'

const client = new QueryClient()
const Total = () => useQuery(firstPage('vms'), client).data?.total

it('shows the first page of a list without an error in the console', () => {
  const logged = vi.spyOn(console, 'error')
  onTestFinished(() => logged.mockRestore())
  client.setQueryData(['vms', 'first'], { items: [], total: 7 })
  expect(renderToString(createElement(Total))).toBe('7')
  expect(logged).not.toHaveBeenCalled()
})
