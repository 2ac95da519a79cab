import { type RefObject, useLayoutEffect, useState } from 'react'
import { ApiFailure } from '../api/errors.ts'
import { dismissRefusals, refusedFields } from '../stores/refused-fields.ts'
import { placeRefusal, type ShownField } from './refusals.ts'

function describe(element: HTMLElement): ShownField {
  const id = element.dataset.field ?? ''
  const controls = [...element.querySelectorAll<HTMLInputElement>('input, textarea, select')]
  return {
    id,
    label: element.querySelector('label')?.textContent ?? '',
    names: [element, ...controls].flatMap(({ dataset }) => dataset.name?.split(' ') ?? []),
    values: controls.map(({ value }) => value),
    error: element.dataset.hasError ? (document.getElementById(`${id}-note`)?.textContent ?? '') : undefined,
  }
}

/**
 * Shows a refusal at the fields of the dialog or form around `anchor`. Returns what is left to say: null for nothing,
 * and undefined until the fields have been read.
 */
export function useFieldMarks(error: unknown, anchor: RefObject<HTMLElement | null>): string | null | undefined {
  const [placed, setPlaced] = useState<{ error: unknown; rest: string | null }>()
  useLayoutEffect(() => {
    const scope = anchor.current?.closest('form, [role=dialog], [role=alertdialog]')
    if (!(error instanceof ApiFailure) || !scope) return
    const elements = [...scope.querySelectorAll<HTMLElement>('[data-field]')].filter(each => !each.closest('[hidden]'))
    const text = scope.textContent.replace(anchor.current?.textContent ?? '', '')
    const { marks, rest } = placeRefusal(error, elements.map(describe), text)
    for (const element of elements)
      if (marks[element.dataset.field ?? '']) element.closest('details')?.setAttribute('open', '')
    refusedFields.set(all => ({ ...all, ...marks }))
    setPlaced({ error, rest })
    return () => {
      dismissRefusals(Object.keys(marks))
      setPlaced(undefined)
    }
  }, [error, anchor])
  return placed?.error === error ? placed?.rest : undefined
}
