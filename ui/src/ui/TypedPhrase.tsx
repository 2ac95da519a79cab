import { type Ref, useLayoutEffect } from 'react'
import { noteTypedName } from '../stores/typed-name.ts'
import { Field } from './Field.tsx'
import { Input } from './Input.tsx'

type Props = { phrase: string; typed: string; onChange: (typed: string) => void; ref: Ref<HTMLInputElement> }

/** Asks for a name or a phrase before data is lost. */
export function TypedPhrase({ phrase, typed, onChange, ref }: Props) {
  useLayoutEffect(() => (typed === phrase ? noteTypedName() : undefined), [typed, phrase])
  return (
    <Field
      label={
        <>
          Type <span className="font-mono font-semibold select-all">{phrase}</span> to confirm
        </>
      }
    >
      <Input ref={ref} data-auxiliary value={typed} onChange={event => onChange(event.target.value)} />
    </Field>
  )
}
