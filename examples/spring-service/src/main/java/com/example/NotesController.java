package com.example;

import dev.pando.recipes.MapValue;
import dev.pando.recipes.ReplicatedMap;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves notes that are replicated to all instances. Every instance returns the latest version. */
@RestController
@RequestMapping("/notes/{name}")
class NotesController {
    private final ReplicatedMap notes;

    NotesController(ReplicatedMap notes) {
        this.notes = notes;
    }

    @PutMapping
    void put(@PathVariable String name, @RequestBody byte[] note) {
        notes.put(name, note);
    }

    @GetMapping
    ResponseEntity<byte[]> get(@PathVariable String name) {
        return ResponseEntity.of(notes.get(name).map(MapValue::bytes));
    }
}
