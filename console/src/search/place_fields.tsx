// Narrowing to the surroundings of a point, or to a box.

import { Field, Segments, Select } from "../ui/controls";
import { degreesIn, isRadius, type Place } from "./place";

const SHAPES: Record<Place["shape"], string> = { point: "Near a point", box: "In a box" };

interface Props {
  place: Place;
  /** The fields that have points. */
  geo: string[];
  onChange: (place: Place) => void;
}

export function PlaceFields({ place, geo, onChange }: Props) {
  const fields = [...new Set([...geo, place.field].filter(Boolean))];
  const text = (name: "point" | "radius" | "edges", complete: boolean, needed: string) => ({
    value: place[name],
    hint: place[name].trim() && !complete ? `Not used yet: it needs ${needed}.` : undefined,
    onInput: (value: string) => onChange({ ...place, [name]: value }),
  });
  return (
    <fieldset class="stack place">
      <legend>Place</legend>
      <Segments label="Area" value={place.shape} options={SHAPES} onChange={(shape) => onChange({ ...place, shape })} />
      {fields.length > 1 && (
        <Select
          label="Field"
          value={place.field || (fields[0] ?? "")}
          options={fields.map((field) => [field, field])}
          onChange={(field) => onChange({ ...place, field })}
        />
      )}
      {place.shape === "point" ? (
        <>
          <Field
            label="Latitude, longitude"
            placeholder="48.14, 11.58"
            {...text("point", degreesIn(place.point, 2).length > 0, "two numbers")}
          />
          <Field
            label="Radius"
            placeholder="Any, or such as 5km"
            {...text("radius", isRadius(place.radius), "a number with m, km, mi or ft")}
          />
        </>
      ) : (
        <Field
          label="South, west, north, east"
          placeholder="48, 11, 49, 12"
          {...text("edges", degreesIn(place.edges, 4).length > 0, "four numbers")}
        />
      )}
    </fieldset>
  );
}
